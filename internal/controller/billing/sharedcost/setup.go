package sharedcost

import (
	"context"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
)

// Name of the controller.
const Name = "sharedcost"

type queue = workqueue.TypedRateLimitingInterface[reconcile.Request]

// Setup adds the SharedCost controller to the manager. m is nil without a database.
func Setup(mgr ctrl.Manager, o reconciler.Options, m *mirror.Mirror, clockOffset time.Duration) error {
	cache := mgr.GetClient()
	c := &connector{cache: cache, statuses: reconciler.NewStatusWriter(cache), mirror: m, record: reconciler.Recorder(mgr, Name), clock: o.Clock, clockOffset: clockOffset}
	if err := setupSweeper(mgr, o, c); err != nil {
		return err
	}
	kind := reconciler.Kind{Name: Name, GVK: v1alpha1.SharedCostGroupVersionKind, Finalizer: v1alpha1.SharedCostFinalizer}
	// Every SharedCost is reconciled at startup anyway.
	afterStartup := predicate.Funcs{CreateFunc: func(e event.CreateEvent) bool { return !e.IsInInitialList }}
	all := func(ctx context.Context) []reconcile.Request {
		return c.requests(ctx, func(*v1alpha1.SharedCost) bool { return true })
	}

	return ctrl.NewControllerManagedBy(mgr).
		Named(Name).
		WithOptions(o.ForControllerRuntime()).
		For(&v1alpha1.SharedCost{}, builder.WithPredicates(resource.DesiredStateChanged())).
		Watches(&v1alpha1.SharedCost{}, handler.EnqueueRequestsFromMapFunc(c.following), builder.WithPredicates(afterStartup, predicate.GenerationChangedPredicate{})).
		Watches(&corev1.Namespace{}, handler.EnqueueRequestsFromMapFunc(c.selecting), builder.OnlyMetadata,
			builder.WithPredicates(afterStartup, predicate.LabelChangedPredicate{})).
		Watches(&v1alpha1.CustomMeter{}, handler.EnqueueRequestsFromMapFunc(c.naming), builder.WithPredicates(afterStartup, predicate.GenerationChangedPredicate{})).
		WatchesRawSource(m.RequeueOnRecovery(all)).
		Complete(reconciler.NewReconciler[*v1alpha1.SharedCost](mgr, o, kind, c.statuses, c))
}

// setupSweeper runs the sweeper at startup, after each removal and after each database outage.
func setupSweeper(mgr ctrl.Manager, o reconciler.Options, c *connector) error {
	const name = Name + "-records"
	s := &sweeper{connector: c, live: mgr.GetAPIReader(), log: o.Logger.WithValues("controller", name)}
	err := metrics.Registry.Register(collector{s})
	var registered prometheus.AlreadyRegisteredError // Managers in one process share the registry.
	if err != nil && !errors.As(err, &registered) {
		return errors.Wrap(err, "cannot register the metrics of SharedCosts")
	}
	var sweep reconcile.Request

	return ctrl.NewControllerManagedBy(mgr).
		Named(name).
		WithOptions(o.ForControllerRuntime()).
		WatchesRawSource(source.Func(func(_ context.Context, q queue) error {
			q.Add(sweep)
			return nil
		})).
		Watches(&v1alpha1.SharedCost{}, handler.Funcs{DeleteFunc: func(_ context.Context, _ event.DeleteEvent, q queue) { q.Add(sweep) }}).
		WatchesRawSource(c.mirror.RequeueOnRecovery(func(context.Context) []reconcile.Request { return []reconcile.Request{sweep} })).
		Complete(s)
}

// following maps a SharedCost to those from whose pools it can take something.
func (c *connector) following(ctx context.Context, o client.Object) []reconcile.Request {
	return c.requests(ctx, func(other *v1alpha1.SharedCost) bool { return other.Name > o.GetName() && other.Spec.Amount == "" })
}

// selecting maps a namespace to the SharedCosts that select it. The recorded selector of one that
// is not valid is unknown here.
func (c *connector) selecting(ctx context.Context, ns client.Object) []reconcile.Request {
	return c.requests(ctx, func(o *v1alpha1.SharedCost) bool {
		return o.Spec.Namespaces != nil && objects.Selects(o.Spec.Namespaces)(ns.GetLabels()) || objects.ValidateSharedCost(o) != nil
	})
}

// naming maps a CustomMeter to the SharedCosts that it divides.
func (c *connector) naming(ctx context.Context, m client.Object) []reconcile.Request {
	return c.requests(ctx, func(o *v1alpha1.SharedCost) bool { return objects.DividingMeter(o) == m.GetName() })
}

func (c *connector) requests(ctx context.Context, matches func(*v1alpha1.SharedCost) bool) []reconcile.Request {
	list := &v1alpha1.SharedCostList{}
	if err := c.cache.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil { // A synced cache does not fail.
		return nil
	}
	var requests []reconcile.Request
	for i := range list.Items {
		if o := &list.Items[i]; matches(o) {
			requests = append(requests, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(o)})
		}
	}
	return requests
}
