package custommeter

import (
	"context"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects/meters"
	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
)

// Name of the controller.
const Name = "custommeter"

const (
	// retrialInterval caps the resync interval of a meter whose last trial found a problem.
	retrialInterval = time.Minute

	// maxWorkers limits the concurrent queries, which all meters send at startup.
	maxWorkers = 4
)

// Settings configure the CustomMeter controller.
type Settings struct {
	// Prometheus has no URL if it is not configured.
	Prometheus prometheus.Config

	// ClockOffset converts creation times to business time.
	ClockOffset time.Duration
}

// Setup adds the CustomMeter controller to the manager. m is nil without a database.
func Setup(mgr ctrl.Manager, o reconciler.Options, m *mirror.Mirror, s Settings) error {
	c := &connector{
		cache: mgr.GetClient(), live: mgr.GetAPIReader(), statuses: reconciler.NewStatusWriter(mgr.GetClient()),
		mirror: m, settings: s, clock: o.Clock, record: reconciler.Recorder(mgr, Name),
	}
	kind := reconciler.Kind{Name: Name, GVK: v1alpha1.CustomMeterGroupVersionKind, Finalizer: v1alpha1.CustomMeterFinalizer, Poll: poll}
	o.MaxConcurrentReconciles = min(o.MaxConcurrentReconciles, maxWorkers)
	never := func(event.UpdateEvent) bool { return false }
	deletions := builder.WithPredicates(predicate.Funcs{CreateFunc: func(event.CreateEvent) bool { return false }, UpdateFunc: never})

	return ctrl.NewControllerManagedBy(mgr).
		Named(Name).
		WithOptions(o.ForControllerRuntime()).
		For(&v1alpha1.CustomMeter{}, builder.WithPredicates(resource.DesiredStateChanged())).
		Watches(&v1alpha1.CustomMeter{}, c.enqueue(func(m *v1alpha1.CustomMeter, _ client.Object) bool {
			return m.GetCondition(v1alpha1.TypeReady).Reason == v1alpha1.ReasonTooManyMeters
		}), deletions).
		Watches(&v1alpha1.Offering{}, c.enqueue(func(m *v1alpha1.CustomMeter, changed client.Object) bool {
			offering, ok := changed.(*v1alpha1.Offering)
			return ok && m.DeletionTimestamp != nil && meters.Uses(offering, m.Name)
		}), deletions).
		Watches(&v1alpha1.CostJob{}, c.enqueue(func(m *v1alpha1.CustomMeter, changed client.Object) bool {
			job, ok := changed.(*v1alpha1.CostJob)
			return ok && m.Spec.Prometheus != nil && job.Spec.Type == v1alpha1.CostJobTypeCustomMeterCollection
		}), builder.WithPredicates(predicate.GenerationChangedPredicate{})).
		WatchesRawSource(m.RequeueOnRecovery(func(ctx context.Context) []reconcile.Request {
			return c.requests(ctx, func(*v1alpha1.CustomMeter) bool { return true })
		})).
		Complete(reconciler.NewReconciler[*v1alpha1.CustomMeter](mgr, o, kind, c.statuses, c))
}

func poll(mg resource.Managed, common time.Duration) time.Duration {
	if mg.GetCondition(v1alpha1.TypeMeasuring).Status == corev1.ConditionFalse {
		return min(common, retrialInterval)
	}
	return common
}

// enqueue maps a changed object to the meters that it affects.
func (c *connector) enqueue(affects func(m *v1alpha1.CustomMeter, changed client.Object) bool) handler.EventHandler {
	return handler.EnqueueRequestsFromMapFunc(func(ctx context.Context, changed client.Object) []reconcile.Request {
		return c.requests(ctx, func(m *v1alpha1.CustomMeter) bool { return affects(m, changed) })
	})
}

func (c *connector) requests(ctx context.Context, matches func(*v1alpha1.CustomMeter) bool) []reconcile.Request {
	list := &v1alpha1.CustomMeterList{}
	if err := c.cache.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil { // A synced cache does not fail.
		return nil
	}
	var requests []reconcile.Request
	for i := range list.Items {
		if m := &list.Items[i]; matches(m) {
			requests = append(requests, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(m)})
		}
	}
	return requests
}
