package reconciler

import (
	"fmt"
	"math"
	"sync"

	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// queue works around a shutdown deadlock in controller-runtime's priority queue
// (kubernetes-sigs/controller-runtime#3538). That queue can block sending an item
// to a worker that has already exited, while holding a lock that the other
// workers need.
//
// ShutDown therefore wakes each blocked worker with a sentinel item, and the
// inner queue shuts down only after the last one has returned. Sentinels are
// returned with shutdown set, so they are never reconciled. Remove this type once
// our controller-runtime version has a fix.
type queue struct {
	priorityqueue.PriorityQueue[reconcile.Request]

	mu           sync.Mutex
	waiting      int // Workers blocked in GetWithPriority.
	shuttingDown bool
}

func newQueue(controller string, limiter workqueue.TypedRateLimiter[reconcile.Request]) workqueue.TypedRateLimitingInterface[reconcile.Request] {
	return &queue{PriorityQueue: priorityqueue.New(controller, func(o *priorityqueue.Opts[reconcile.Request]) { o.RateLimiter = limiter })}
}

// GetWithPriority blocks until an item is available or the queue shuts down.
func (q *queue) GetWithPriority() (reconcile.Request, int, bool) {
	if q.addWaiter() {
		return reconcile.Request{}, 0, true
	}
	request, priority, _ := q.PriorityQueue.GetWithPriority()

	return request, priority, q.removeWaiter()
}

// Get is GetWithPriority without the priority.
func (q *queue) Get() (reconcile.Request, bool) {
	request, _, shutdown := q.GetWithPriority()
	return request, shutdown
}

// addWaiter reports whether the queue is shutting down, and increments the waiter
// count if it is not.
func (q *queue) addWaiter() (shutdown bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if !q.shuttingDown {
		q.waiting++
	}
	return q.shuttingDown
}

// removeWaiter decrements the waiter count and reports whether the queue is
// shutting down. If so, the last waiter shuts down the inner queue.
func (q *queue) removeWaiter() (shutdown bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.waiting--
	if q.shuttingDown && q.waiting == 0 {
		q.PriorityQueue.ShutDown()
	}
	return q.shuttingDown
}

// ShutDown wakes all blocked workers and stops the queue. It is idempotent.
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
		sentinel.Name = fmt.Sprintf("shutdown sentinel %d", n) // Not a valid object name.
		q.AddWithOpts(priorityqueue.AddOpts{Priority: &priority}, sentinel)
	}
}

// ShutDownWithDrain does not drain, like the upstream priority queue.
func (q *queue) ShutDownWithDrain() { q.ShutDown() }

// ShuttingDown reports whether ShutDown was called.
func (q *queue) ShuttingDown() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.shuttingDown
}
