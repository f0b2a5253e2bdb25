package lock

import (
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/provider-finops/provider-finops/internal/controller/catalog/options"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
)

// A delivery is a burst of catalog changes in one namespace. Locks only move forward,
// so a lock on half of a delivery could not be corrected. Resolution therefore waits
// until the delivery has settled: nothing has changed for a while and no scan is running.
type delivery struct {
	first, last time.Time        // first is zero if the wait is skipped.
	components  sets.Set[string] // Object names or spec.componentName values.
	everything  bool             // All versions in the namespace are affected.
}

// deliveries tracks the unsettled deliveries and the versions that wait for them.
type deliveries struct {
	opts options.Options

	mu   sync.Mutex
	open map[string]*delivery // By namespace.
	// waitingSince bounds the wait of a version even if deliveries overlap without end.
	waitingSince map[catalog.Ref]time.Time
}

func newDeliveries(o options.Options) *deliveries {
	return &deliveries{opts: o, open: map[string]*delivery{}, waitingSince: map[catalog.Ref]time.Time{}}
}

// record adds a change of components or, without any, of the whole namespace.
func (ds *deliveries) record(namespace string, urgency snapshot.Urgency, components ...string) {
	ds.mu.Lock()
	defer ds.mu.Unlock()
	now := ds.opts.Clock.Now()
	d := ds.open[namespace]
	if d == nil {
		d = &delivery{first: now, components: sets.New[string]()}
		ds.open[namespace] = d
	}
	d.last = now
	d.components.Insert(components...)
	d.everything = d.everything || len(components) == 0
	if urgency == snapshot.Immediately {
		d.first = time.Time{}
	}
}

// takeSettled removes and returns the settled deliveries, by namespace.
func (ds *deliveries) takeSettled() map[string]*delivery {
	ds.mu.Lock()
	defer ds.mu.Unlock()
	settled := map[string]*delivery{}
	for namespace, d := range ds.open {
		if ds.remaining(namespace, d.first) == 0 {
			settled[namespace] = d
			delete(ds.open, namespace)
		}
	}
	return settled
}

// wait returns when to check again whether all namespaces that root searches have
// settled, or 0 if they have.
func (ds *deliveries) wait(root catalog.Ref) time.Duration {
	since := ds.startWaiting(root, ds.opts.Clock.Now())
	ds.mu.Lock()
	defer ds.mu.Unlock()
	wait := ds.remaining(root.Namespace, since)
	for _, public := range ds.opts.PublicCatalogs {
		wait = max(wait, ds.remaining(public, since))
	}
	// The end of a scan causes no event for a root that the scan did not affect.
	return min(wait, max(ds.opts.Settle, time.Second))
}

// remaining requires ds.mu to be held.
func (ds *deliveries) remaining(namespace string, since time.Time) time.Duration {
	d := ds.open[namespace]
	if d == nil {
		return 0
	}
	state := snapshot.Delivery{FirstChange: since, LastChange: d.last, Scanning: ds.opts.Scans.Running(namespace), Urgent: since.IsZero()}
	return state.Wait(ds.opts.Clock.Now(), ds.opts.Settle, ds.opts.SettleMax)
}

// startWaiting returns the earliest time recorded for root, including since.
func (ds *deliveries) startWaiting(root catalog.Ref, since time.Time) time.Time {
	ds.mu.Lock()
	defer ds.mu.Unlock()
	if earlier, ok := ds.waitingSince[root]; ok && earlier.Before(since) {
		return earlier
	}
	ds.waitingSince[root] = since
	return since
}

func (ds *deliveries) forget(root catalog.Ref) {
	ds.mu.Lock()
	defer ds.mu.Unlock()
	delete(ds.waitingSince, root)
}
