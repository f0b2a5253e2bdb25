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
