package subscription

import (
	"context"
	"slices"
	"sync"

	xpevent "github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
	"github.com/provider-finops/provider-finops/internal/controller/billing/warnings"
	"github.com/provider-finops/provider-finops/internal/core/billing/warning"
)

// specChecker reports likely mistakes in Subscriptions. A nil specChecker reports
// nothing.
type specChecker struct {
	cache  client.Reader
	mirror *mirror.Mirror
	record xpevent.Recorder

	sources sourceIndex
	missed  sync.Map // From uid to the Subscription as it was at startup; see noteMissedEdit.
}

// handler keeps the index of spec.usageSources current and warns about spec edits.
// Edits are taken from the watch because one reconcile may cover several of them.
func (c *specChecker) handler() handler.EventHandler {
	return handler.Funcs{
		CreateFunc: func(_ context.Context, e event.CreateEvent, q queue) {
			if s, ok := e.Object.(*v1alpha1.Subscription); ok {
				c.sources.replace(nil, s)
				if c.noteMissedEdit(s) {
					q.Add(reconcile.Request{NamespacedName: client.ObjectKeyFromObject(s)})
				}
			}
		},
		UpdateFunc: func(_ context.Context, e event.UpdateEvent, q queue) {
			before, ok := e.ObjectOld.(*v1alpha1.Subscription)
			after, same := e.ObjectNew.(*v1alpha1.Subscription)
			if !ok || !same {
				return
			}
			c.sources.replace(before, after)
			if !slices.Equal(activeSources(before), activeSources(after)) {
				c.enqueueOverlapping(q, before)
				c.enqueueOverlapping(q, after)
			}
			if before.UID == after.UID && before.Generation != after.Generation {
				warnings.Record(c.record, after, objects.EditWarnings(before, after.Spec))
			}
		},
		DeleteFunc: func(_ context.Context, e event.DeleteEvent, q queue) {
			if s, ok := e.Object.(*v1alpha1.Subscription); ok {
				c.sources.replace(s, nil)
				c.missed.Delete(s.UID)
				c.enqueueOverlapping(q, s)
			}
		},
	}
}

// maxOverlapRequeues limits how many Subscriptions that bill the same workload are
// requeued when a usage source changes. The rest update their condition at their next
// poll.
const maxOverlapRequeues = 4

func (c *specChecker) enqueueOverlapping(q queue, s *v1alpha1.Subscription) {
	for _, u := range activeSources(s) {
		n := 0
		for other := range c.sources.overlapping(s, u) {
			// s may have been reconciled before the other was indexed.
			q.Add(reconcile.Request{NamespacedName: client.ObjectKeyFromObject(s)})
			q.Add(reconcile.Request{NamespacedName: client.ObjectKeyFromObject(other)})
			n++
			if n == maxOverlapRequeues {
				break
			}
		}
	}
}

// setCondition updates the SpecWarning condition and returns the new warnings.
func (c *specChecker) setCondition(ctx context.Context, s *v1alpha1.Subscription) []warning.Warning {
	if c == nil {
		return nil
	}
	var found []warning.Warning
	if s.Status.DeactivatedAt == nil {
		o := c.offering(ctx, s.Spec.OfferingRef)
		found = slices.Concat(objects.SubscriptionWarnings(s), c.overlaps(ctx, s), objects.MeterWarnings(s, o), objects.EndWarnings(s, o))
	}
	return warnings.SetCondition(&s.Status.Conditions, s.Generation, found)
}

// recordEvents emits the new warnings. Call it after the status has been stored.
func (c *specChecker) recordEvents(ctx context.Context, s *v1alpha1.Subscription, added []warning.Warning) {
	if c != nil {
		warnings.Record(c.record, s, slices.Concat(added, c.missedEdits(ctx, s.UID)))
	}
}

// overlaps warns about each source whose usage is also charged to another member of
// the family, the tree formed by spec.parent. Members may share workloads if their
// Offerings have no meter, such as cpuHour, in common.
func (c *specChecker) overlaps(ctx context.Context, s *v1alpha1.Subscription) []warning.Warning {
	known := map[v1alpha1.ObjectReference][]string{}
	meters := func(of *v1alpha1.Subscription) []string {
		r := of.Spec.OfferingRef
		if _, ok := known[r]; !ok {
			known[r] = objects.UsageMeters(c.offering(ctx, r))
		}
		return known[r]
	}
	var found []warning.Warning
	for i, u := range activeSources(s) {
		for other := range c.sources.overlapping(s, u) {
			if len(meters(s)) == 0 {
				return nil
			}
			shared := slices.DeleteFunc(slices.Clone(meters(other)), func(m string) bool { return !slices.Contains(meters(s), m) })
			if len(shared) > 0 {
				found = append(found, warning.Overlap(i, member(other).Key, shared))
				break
			}
		}
	}
	return found
}

// offering returns an Offering, or an empty one if it is missing.
func (c *specChecker) offering(ctx context.Context, r v1alpha1.ObjectReference) *v1alpha1.Offering {
	o := &v1alpha1.Offering{}
	if ok, err := get(ctx, c.cache, "offeringRef", key(r), o); err != nil || !ok {
		return &v1alpha1.Offering{}
	}
	return o
}
