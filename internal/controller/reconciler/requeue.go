package reconciler

import (
	"sync"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"k8s.io/apimachinery/pkg/types"
)

// RequeueHints lets an external client requeue an object after a chosen delay.
// The managed reconciler itself offers only the poll interval and error backoff.
type RequeueHints struct {
	mu     sync.Mutex
	delays map[types.UID]time.Duration
	limits sync.Map // From uid to the argument of Within.
}

// After requeues the object d after the current reconcile ends.
func (a *RequeueHints) After(mg resource.Managed, d time.Duration) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.delays == nil {
		a.delays = map[types.UID]time.Duration{}
	}
	a.delays[mg.GetUID()] = d
}

// Within requeues the object after d, unless it is polled sooner. It has no jitter.
func (a *RequeueHints) Within(mg resource.Managed, d time.Duration) { a.limits.Store(mg.GetUID(), d) }

// limit shortens a poll interval as Within requested. The receiver may be nil.
func (a *RequeueHints) limit(mg resource.Managed, poll time.Duration) time.Duration {
	if a == nil {
		return poll
	}
	stored, _ := a.limits.LoadAndDelete(mg.GetUID())
	if d, ok := stored.(time.Duration); ok {
		return min(poll, d)
	}

	return poll
}

// take returns and clears the object's hint. The receiver may be nil.
func (a *RequeueHints) take(mg resource.Managed) (time.Duration, bool) {
	if a == nil {
		return 0, false
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	d, ok := a.delays[mg.GetUID()]
	delete(a.delays, mg.GetUID())

	return d, ok
}
