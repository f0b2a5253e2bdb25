package reconciler

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// TestQueueShutDownWhileBusy checks that all workers exit. The upstream queue
// deadlocks within about a dozen rounds.
func TestQueueShutDownWhileBusy(t *testing.T) {
	const rounds, workers = 300, 20
	for round := range rounds {
		limiter := workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](time.Millisecond, time.Second)
		q, ok := newQueue(fmt.Sprint("ends-", round), limiter).(priorityqueue.PriorityQueue[reconcile.Request])
		if !ok {
			t.Fatal("the queue does not implement PriorityQueue")
		}
		worked := make(chan struct{}, workers)
		var working sync.WaitGroup
		for worker := range workers {
			working.Go(func() {
				for n := 0; ; n++ {
					priority := n % 7
					request := reconcile.Request{}
					request.Name = fmt.Sprintf("%d-%d", worker, n)
					q.AddWithOpts(priorityqueue.AddOpts{Priority: &priority}, request)
					request, _, shutdown := q.GetWithPriority()
					if shutdown {
						return
					}
					q.Done(request)
					if n == 50 {
						worked <- struct{}{}
					}
				}
			})
		}
		<-worked
		q.ShutDown()
		stopped := make(chan struct{})
		go func() {
			working.Wait()
			close(stopped)
		}()
		select {
		case <-stopped:
		case <-time.After(time.Minute):
			t.Fatalf("round %d: workers did not exit after ShutDown()", round)
		}
		if _, shutdown := q.Get(); !shutdown || !q.ShuttingDown() {
			t.Errorf("round %d: the queue does not report its shutdown", round)
		}
	}
}

// TestQueueShutDownWhileIdle checks that blocked workers exit without processing
// a sentinel.
func TestQueueShutDownWhileIdle(t *testing.T) {
	q := newQueue("wakes", workqueue.DefaultTypedControllerRateLimiter[reconcile.Request]()).(*queue)
	var working sync.WaitGroup
	for range 10 {
		working.Go(func() {
			if request, shutdown := q.Get(); !shutdown {
				t.Errorf("Get() = %v, false, want shutdown", request)
			}
		})
	}
	for waiting := 0; waiting < 10; {
		q.mu.Lock()
		waiting = q.waiting
		q.mu.Unlock()
	}
	q.ShutDown()
	q.ShutDown() // Must be idempotent.
	working.Wait()
}
