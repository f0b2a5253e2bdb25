package reconciler

import (
	"fmt"
	"math"
	"sync"

	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// queue is controller-runtime's, but for how it ends. That one may hand an object
// to a worker who has just left, and waits for him for ever, with a lock that the
// other workers need: a controller that is told to stop then does not
// (controller-runtime#3538). Here every worker who waits is given something that
// sends him home, and the queue ends when nobody waits any more.
type queue struct {
	priorityqueue.PriorityQueue[reconcile.Request]

	mu           sync.Mutex
	waiting      int // Workers who wait for an object.
	shuttingDown bool
}

func newQueue(controller string, limiter workqueue.TypedRateLimiter[reconcile.Request]) workqueue.TypedRateLimitingInterface[reconcile.Request] {
	return &queue{PriorityQueue: priorityqueue.New(controller, func(o *priorityqueue.Opts[reconcile.Request]) { o.RateLimiter = limiter })}
}

// GetWithPriority waits for an object, or for the end.
func (q *queue) GetWithPriority() (reconcile.Request, int, bool) {
	if q.addWaiter() {
		return reconcile.Request{}, 0, true
	}
	request, priority, _ := q.PriorityQueue.GetWithPriority()

	return request, priority, q.removeWaiter()
}

// Get is the same for who does not care about the priority.
func (q *queue) Get() (reconcile.Request, bool) {
	request, _, shutdown := q.GetWithPriority()
	return request, shutdown
}

// addWaiter counts a worker who is about to wait, and tells whether he is too late.
func (q *queue) addWaiter() (shutdown bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if !q.shuttingDown {
		q.waiting++
	}
	return q.shuttingDown
}

// removeWaiter counts him out, and tells whether he has to go home.
func (q *queue) removeWaiter() (shutdown bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.waiting--
	if q.shuttingDown && q.waiting == 0 {
		q.PriorityQueue.ShutDown()
	}
	return q.shuttingDown
}

// ShutDown ends the queue.
func (q *queue) ShutDown() {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.shuttingDown {
		return
	}
	q.shuttingDown = true
	if q.waiting == 0 {
		q.PriorityQueue.ShutDown()
		return
	}
	priority := math.MaxInt
	for n := range q.waiting {
		sentinel := reconcile.Request{}
		sentinel.Name = fmt.Sprintf("go home %d", n) // No object can be called that.
		q.AddWithOpts(priorityqueue.AddOpts{Priority: &priority}, sentinel)
	}
}

// ShutDownWithDrain is the same, as it is in controller-runtime.
func (q *queue) ShutDownWithDrain() { q.ShutDown() }

// ShuttingDown tells whether the queue has ended.
func (q *queue) ShuttingDown() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.shuttingDown
}
