package offering

import (
	"context"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"k8s.io/apimachinery/pkg/api/meta"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects/index"
	"github.com/provider-finops/provider-finops/internal/billing/objects/meters"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/core/billing/offer"
)

// Name of the controller.
const Name = "offering"

// notReadyPollInterval caps the resync interval of an Offering that is not ready.
// Its dependencies are watched, but a missed event would block new Subscriptions.
const notReadyPollInterval = time.Minute

// Settings configure the Offering controller. The zero value is the default
// behaviour.
type Settings struct {
	// Guard selects which dependents block the deletion of an Offering.
	Guard offer.Guard

	// Meters is closed while CustomMeters cannot be read.
	Meters *meters.Gate
}

// Setup adds the Offering controller and its index to the manager. The Subscription
// controller adds the Subscription indexes. The mirror m records each version of an
// Offering in the database; nil disables that.
func Setup(mgr ctrl.Manager, o reconciler.Options, m *mirror.Mirror, s Settings) error {
	if err := index.AddOfferings(context.Background(), index.Cluster(mgr.GetCache())); err != nil {
		return err
	}
	c := mgr.GetClient()

	return ctrl.NewControllerManagedBy(mgr).
		Named(Name).
		WithOptions(o.ForControllerRuntime()).
		For(&v1alpha1.Offering{}, builder.WithPredicates(resource.DesiredStateChanged())).
		Watches(&v1alpha1.Offering{}, handler.EnqueueRequestsFromMapFunc(relatedOfferings(c)), builder.WithPredicates(availabilityChanged())).
		Watches(&v1alpha1.PriceBook{}, handler.EnqueueRequestsFromMapFunc(meteredOfferings(c)), builder.WithPredicates(priceBookChanged())).
		Watches(&v1alpha1.Subscription{}, handler.EnqueueRequestsFromMapFunc(offeringOf), builder.WithPredicates(onlyDeletions())).
		WatchesRawSource(s.Meters.Watch(mgr.GetCache(), offeringsUsing(c))).
		WatchesRawSource(m.RequeueOnRecovery(allOfferings(c))).
		Complete(newReconciler(mgr, o, m, s))
}

func newReconciler(mgr ctrl.Manager, o reconciler.Options, m *mirror.Mirror, s Settings) reconcile.Reconciler {
	statuses := reconciler.NewStatusWriter(mgr.GetClient())
	kind := reconciler.Kind{
		Name:      Name,
		GVK:       v1alpha1.OfferingGroupVersionKind,
		Finalizer: v1alpha1.OfferingFinalizer,
		Poll:      poll,
		Requeue:   &reconciler.RequeueHints{},
	}

	return reconciler.NewReconciler[*v1alpha1.Offering](mgr, o, kind, statuses, &connector{
		cache:    mgr.GetClient(),
		live:     mgr.GetAPIReader(),
		statuses: statuses,
		mirror:   m,
		guard:    s.Guard,
		meters:   s.Meters,
		requeue:  kind.Requeue,
		clock:    o.Clock,
		record:   reconciler.Recorder(mgr, Name),
	})
}

func poll(mg resource.Managed, common time.Duration) time.Duration {
	if o, ok := mg.(*v1alpha1.Offering); ok && !meta.IsStatusConditionTrue(o.Status.Conditions, v1alpha1.TypeReady) {
		return min(common, notReadyPollInterval)
	}
	return common
}

// relatedOfferings maps an Offering to the Offerings that require it. During
// deletion it adds those it requires, whose own deletion it may have blocked.
func relatedOfferings(c client.Reader) handler.MapFunc {
	return func(ctx context.Context, obj client.Object) []reconcile.Request {
		o, ok := obj.(*v1alpha1.Offering)
		if !ok {
			return nil
		}
		var requests []reconcile.Request
		requiring := &v1alpha1.OfferingList{}
		own := o.Namespace + "/" + o.Name
		if err := c.List(ctx, requiring, client.MatchingFields{index.OfferingsByRequired: own}); err == nil { // A synced cache does not fail.
			for i := range requiring.Items {
				requests = append(requests, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(&requiring.Items[i])})
			}
		}
		if o.DeletionTimestamp != nil && o.Spec.Compatibility != nil {
			for _, r := range o.Spec.Compatibility.RequiredOfferings {
				requests = append(requests, reconcile.Request{NamespacedName: client.ObjectKey{Namespace: r.Namespace, Name: r.Name}})
			}
		}
		return requests
	}
}

// meteredOfferings maps a PriceBook to all metered Offerings. Those without a
// price may now resolve one; the others report whether the rates have changed.
func meteredOfferings(c client.Reader) handler.MapFunc {
	return func(ctx context.Context, _ client.Object) []reconcile.Request {
		offerings := &v1alpha1.OfferingList{}
		if err := c.List(ctx, offerings); err != nil { // A synced cache does not fail.
			return nil
		}
		var requests []reconcile.Request
		for i := range offerings.Items {
			if o := &offerings.Items[i]; len(o.Spec.Pricing.ResourcePricing)+len(o.Spec.Pricing.CustomMeters) > 0 {
				requests = append(requests, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(o)})
			}
		}
		return requests
	}
}

// offeringsUsing maps a CustomMeter to the Offerings that charge for it.
func offeringsUsing(c client.Reader) handler.MapFunc {
	return func(ctx context.Context, m client.Object) []reconcile.Request {
		offerings := &v1alpha1.OfferingList{}
		if err := c.List(ctx, offerings, client.UnsafeDisableDeepCopy); err != nil { // A synced cache does not fail.
			return nil
		}
		var requests []reconcile.Request
		for i := range offerings.Items {
			if o := &offerings.Items[i]; meters.Uses(o, m.GetName()) || m.GetName() == "" && len(o.Spec.Pricing.CustomMeters) > 0 {
				requests = append(requests, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(o)})
			}
		}
		return requests
	}
}

// allOfferings enqueues every Offering, so that the mirror catches up after a
// database outage.
func allOfferings(c client.Reader) func(context.Context) []reconcile.Request {
	return func(ctx context.Context) []reconcile.Request {
		offerings := &v1alpha1.OfferingList{}
		if err := c.List(ctx, offerings, client.UnsafeDisableDeepCopy); err != nil { // A synced cache does not fail.
			return nil
		}
		requests := make([]reconcile.Request, 0, len(offerings.Items))
		for i := range offerings.Items {
			requests = append(requests, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(&offerings.Items[i])})
		}
		return requests
	}
}

// offeringOf maps a Subscription to its Offering.
func offeringOf(_ context.Context, obj client.Object) []reconcile.Request {
	s, ok := obj.(*v1alpha1.Subscription)
	if !ok {
		return nil
	}
	r := s.Spec.OfferingRef
	return []reconcile.Request{{NamespacedName: client.ObjectKey{Namespace: r.Namespace, Name: r.Name}}}
}

// availabilityChanged drops Offering updates unless readiness changed or deletion
// started.
func availabilityChanged() predicate.Predicate {
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		before, ok := e.ObjectOld.(*v1alpha1.Offering)
		after, same := e.ObjectNew.(*v1alpha1.Offering)
		return ok && same && (before.Status.Ready != after.Status.Ready || (before.DeletionTimestamp == nil) != (after.DeletionTimestamp == nil))
	}}
}

// priceBookChanged drops PriceBook updates that cannot affect a price.
func priceBookChanged() predicate.Predicate {
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		before, ok := e.ObjectOld.(*v1alpha1.PriceBook)
		after, same := e.ObjectNew.(*v1alpha1.PriceBook)
		return ok && same && (before.Generation != after.Generation ||
			before.Status.Active != after.Status.Active || before.Status.Ready != after.Status.Ready)
	}}
}

// onlyDeletions accepts only delete events.
func onlyDeletions() predicate.Predicate {
	return predicate.Funcs{
		CreateFunc:  func(event.CreateEvent) bool { return false },
		UpdateFunc:  func(event.UpdateEvent) bool { return false },
		GenericFunc: func(event.GenericEvent) bool { return false },
	}
}
