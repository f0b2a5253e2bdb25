package subscription

import (
	"cmp"
	"context"
	"slices"

	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/billing/objects/index"
	"github.com/provider-finops/provider-finops/internal/core/billing/family"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// A fanout maps watch events to the Subscriptions whose gates (preconditions for
// billing) may now give another result. Updates to costs or conditions enqueue
// nothing. An activation or deactivation enqueues only the dependent members of the
// family, the tree formed by spec.parent.
type fanout struct {
	cache       client.Reader
	tombstones  *tombstones
	familyLists *familyListCache
	replaced    *replacedIndex
	targets     *targetWatches
	checker     *specChecker
}

type queue = workqueue.TypedRateLimitingInterface[reconcile.Request]

// familyHandler enqueues the members whose coverage can change when a Subscription
// is activated, deactivated or removed. It also enqueues the children when a
// Subscription is created or its readiness changes. Coverage means that each
// required Offering has a provider: an active Subscription to it in the family.
func (f fanout) familyHandler() handler.EventHandler {
	return handler.Funcs{
		CreateFunc: func(ctx context.Context, e event.CreateEvent, q queue) {
			f.familyLists.observeVersion(e.Object)
			if s, ok := e.Object.(*v1alpha1.Subscription); ok && !e.IsInInitialList { // Every Subscription is reconciled at startup anyway.
				f.enqueue(ctx, q, s, f.children(ctx, s))
			}
		},
		UpdateFunc: func(ctx context.Context, e event.UpdateEvent, q queue) {
			f.familyLists.observeVersion(e.ObjectNew)
			before, ok := e.ObjectOld.(*v1alpha1.Subscription)
			after, same := e.ObjectNew.(*v1alpha1.Subscription)
			if !ok || !same {
				return
			}
			was := member(before)
			is := member(after)
			switch {
			case was.Active != is.Active || is.Active && was.Root != is.Root:
				f.familyLists.recordChange(after, !is.Active)
				f.enqueue(ctx, q, after, f.affected(ctx, after))
			case datesChanged(before, after):
				f.enqueue(ctx, q, after, f.affected(ctx, after))
			case before.Status.Ready != after.Status.Ready || hasEnded(before) != hasEnded(after):
				f.enqueue(ctx, q, after, f.children(ctx, after))
			}
			if was.Root != is.Root && !is.Active {
				// The cache has only now indexed this Subscription under its family, so earlier
				// activations of its providers did not enqueue it.
				q.Add(request(is.Key))
			}
		},
		DeleteFunc: func(ctx context.Context, e event.DeleteEvent, q queue) {
			f.familyLists.observeVersion(e.Object)
			if s, ok := e.Object.(*v1alpha1.Subscription); ok {
				f.targets.unregister(ctx, s.UID)
				f.tombstones.add(ctx, member(s))
				f.replaced.set(member(s), false)
				f.familyLists.recordChange(s, true)
				if e.DeleteStateUnknown {
					// The watch missed the deletion, so the object's resourceVersion may be older than a
					// cached list that still contains it.
					f.familyLists.invalidate(member(s).Root)
				}
				f.enqueue(ctx, q, s, f.affected(ctx, s))
			}
		},
	}
}

// affected returns the members to reconcile after s was activated, deactivated or
// removed: its children, and the members whose current or recorded terms may require
// its Offering.
func (f fanout) affected(ctx context.Context, s *v1alpha1.Subscription) []family.Member {
	m := member(s)
	children := f.children(ctx, s)
	if m.Root == "" {
		return children // It has not joined a family yet.
	}
	if m.Active && slices.ContainsFunc(children, func(c family.Member) bool { return c.Active }) {
		// s reuses the name of a removed Subscription and inherits its children, which can
		// change ancestry anywhere in the family.
		return slices.Concat(children, f.list(ctx, client.MatchingFields{index.SubscriptionsByRoot: m.Root}))
	}

	requiring := &v1alpha1.OfferingList{}
	opts := client.MatchingFields{index.OfferingsByRequired: m.Offering.String()}
	if err := f.cache.List(ctx, requiring, opts, client.UnsafeDisableDeepCopy); err != nil { // A synced cache does not fail.
		return children
	}
	affected := slices.Concat(children, f.replaced.inFamily(m.Root))
	for i := range requiring.Items {
		o := &requiring.Items[i]
		bound := index.Binding(m.Root, o.Namespace+"/"+o.Name)
		affected = append(affected, f.list(ctx, client.MatchingFields{index.SubscriptionsByBinding: bound})...)
	}
	return affected
}

func (f fanout) children(ctx context.Context, s *v1alpha1.Subscription) []family.Member {
	return f.list(ctx, client.MatchingFields{index.SubscriptionsByParent: s.Namespace + "/" + s.Name})
}

// enqueue adds the members other than s, deepest first. A member's own coverage is
// then usually evaluated before its parent's deactivation cascades to it.
func (f fanout) enqueue(ctx context.Context, q queue, s *v1alpha1.Subscription, members []family.Member) {
	for _, m := range deepestFirst(members, parentOf(ctx, f.cache)) {
		if m.UID != string(s.UID) {
			q.Add(request(m.Key))
		}
	}
}

// deepestFirst deduplicates members and sorts them by descending depth. Depths
// within a cycle are arbitrary.
func deepestFirst(members []family.Member, up family.ParentOf) []family.Member {
	known := map[ref.Key]family.Member{}
	for _, m := range members {
		known[m.Key] = m
	}
	depths := map[ref.Key]int{}
	for _, m := range members {
		var path []ref.Key
		for {
			if _, done := depths[m.Key]; done {
				break
			}
			depths[m.Key] = 0 // Mark as visited, to terminate on a cycle.
			path = append(path, m.Key)
			if m.Parent.IsZero() {
				break
			}
			if next, ok := known[m.Parent]; ok {
				m = next
				continue
			}
			next, err := up(m)
			if err != nil || next == nil {
				break
			}
			m = *next
		}
		base := 0
		if len(path) > 0 && path[len(path)-1] != m.Key {
			base = depths[m.Key]
		}
		for i, k := range slices.Backward(path) {
			depths[k] = base + len(path) - i
		}
	}

	ordered := make([]family.Member, 0, len(known))
	for _, m := range known {
		ordered = append(ordered, m)
	}
	slices.SortFunc(ordered, func(a, b family.Member) int {
		return cmp.Or(cmp.Compare(depths[b.Key], depths[a.Key]), ref.Compare(a.Key, b.Key))
	})
	return ordered
}

// hasChildren reports whether an existing Subscription has k as its parent.
func (f fanout) hasChildren(ctx context.Context, k ref.Key) bool {
	return len(f.list(ctx, client.MatchingFields{index.SubscriptionsByParent: k.String()})) > 0
}

// forOffering maps an Offering to its Subscriptions.
func (f fanout) forOffering(ctx context.Context, o client.Object) []reconcile.Request {
	return requests(f.list(ctx, client.MatchingFields{index.SubscriptionsByOffering: o.GetNamespace() + "/" + o.GetName()}))
}

// forNamespace maps a namespace to its Subscriptions, whose database rows include the
// namespace labels.
func (f fanout) forNamespace(ctx context.Context, ns client.Object) []reconcile.Request {
	return requests(f.list(ctx, client.InNamespace(ns.GetName())))
}

// forCollector maps a charge collector (a CostJob that computes charges) to all deleted
// Subscriptions, which wait for it to remove their finalizer.
func (f fanout) forCollector(ctx context.Context, _ client.Object) []reconcile.Request {
	list := &v1alpha1.SubscriptionList{}
	if err := f.cache.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil { // A synced cache does not fail.
		return nil
	}
	var waiting []reconcile.Request
	for i := range list.Items {
		if s := &list.Items[i]; s.DeletionTimestamp != nil {
			waiting = append(waiting, request(member(s).Key))
		}
	}
	return waiting
}

// all returns every Subscription, so that the database catches up after an outage.
func (f fanout) all(ctx context.Context) []reconcile.Request { return requests(f.list(ctx)) }

func (f fanout) list(ctx context.Context, opts ...client.ListOption) []family.Member {
	members, err := listMembers(ctx, f.cache, opts...)
	if err != nil { // A synced cache does not fail.
		return nil
	}
	return members
}

func requests(members []family.Member) []reconcile.Request {
	all := make([]reconcile.Request, 0, len(members))
	for _, m := range members {
		all = append(all, request(m.Key))
	}
	return all
}

func request(k ref.Key) reconcile.Request {
	return reconcile.Request{NamespacedName: client.ObjectKey{Namespace: k.Namespace, Name: k.Name}}
}

// finalizerLost matches updates that remove the finalizer from a Subscription that
// is not being deleted. The finalizer must be added back, or a deletion would not
// wait for the final charges.
func finalizerLost() predicate.Predicate {
	has := func(o client.Object) bool { return controllerutil.ContainsFinalizer(o, v1alpha1.SubscriptionFinalizer) }
	return predicate.Funcs{
		CreateFunc: func(event.CreateEvent) bool { return false },
		UpdateFunc: func(e event.UpdateEvent) bool {
			return has(e.ObjectOld) && !has(e.ObjectNew) && e.ObjectNew.GetDeletionTimestamp() == nil
		},
		DeleteFunc:  func(event.DeleteEvent) bool { return false },
		GenericFunc: func(event.GenericEvent) bool { return false },
	}
}

// offeringChanged matches the Offering events that can change a gate result.
func offeringChanged() predicate.Predicate {
	return predicate.Funcs{
		CreateFunc: func(e event.CreateEvent) bool { return !e.IsInInitialList },
		UpdateFunc: func(e event.UpdateEvent) bool {
			before, ok := e.ObjectOld.(*v1alpha1.Offering)
			after, same := e.ObjectNew.(*v1alpha1.Offering)
			return ok && same && (before.Status.Ready != after.Status.Ready || before.UID != after.UID ||
				!slices.Equal(objects.AllowedNamespaces(before), objects.AllowedNamespaces(after)))
		},
	}
}

// collectorChanged matches events that can add or remove a charge collector.
func collectorChanged() predicate.Predicate {
	collects := func(o client.Object) bool {
		j, ok := o.(*v1alpha1.CostJob)
		return ok && objects.CollectsCharges(j)
	}
	return predicate.Funcs{
		CreateFunc: func(e event.CreateEvent) bool { return collects(e.Object) && !e.IsInInitialList },
		UpdateFunc: func(e event.UpdateEvent) bool { return collects(e.ObjectOld) != collects(e.ObjectNew) },
	}
}

// notCreated matches all events except creations.
func notCreated() predicate.Predicate {
	return predicate.Funcs{CreateFunc: func(event.CreateEvent) bool { return false }}
}

func restoredFromChanged() predicate.Predicate {
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		return e.ObjectOld.GetAnnotations()[v1alpha1.AnnotationRestoredFrom] != e.ObjectNew.GetAnnotations()[v1alpha1.AnnotationRestoredFrom]
	}}
}

func hasEnded(s *v1alpha1.Subscription) bool { return s.Status.DeactivatedAt != nil }
