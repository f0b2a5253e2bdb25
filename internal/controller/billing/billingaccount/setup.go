package billingaccount

import (
	"context"
	"slices"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
)

// Name of the controller.
const Name = "billingaccount"

// Setup adds the BillingAccount controller to the manager. m is nil without a database.
func Setup(mgr ctrl.Manager, o reconciler.Options, m *mirror.Mirror, clockOffset time.Duration) error {
	cache := mgr.GetClient()
	c := &connector{cache: cache, statuses: reconciler.NewStatusWriter(cache), mirror: m, record: reconciler.Recorder(mgr, Name), clockOffset: clockOffset}
	kind := reconciler.Kind{Name: Name, GVK: v1alpha1.BillingAccountGroupVersionKind, Finalizer: v1alpha1.BillingAccountFinalizer}
	// Every account is reconciled at startup anyway.
	afterStartup := predicate.Funcs{CreateFunc: func(e event.CreateEvent) bool { return !e.IsInInitialList }}

	return ctrl.NewControllerManagedBy(mgr).
		Named(Name).
		WithOptions(o.ForControllerRuntime()).
		For(&v1alpha1.BillingAccount{}, builder.WithPredicates(predicate.Or(resource.DesiredStateChanged(), evidenceChanged()))).
		Watches(&v1alpha1.BillingAccount{}, handler.EnqueueRequestsFromMapFunc(c.overlapping), builder.WithPredicates(afterStartup, predicate.GenerationChangedPredicate{})).
		Watches(&v1alpha1.BillingAccount{}, handler.Funcs{DeleteFunc: c.forget}).
		Watches(&corev1.Namespace{}, handler.EnqueueRequestsFromMapFunc(c.selecting), builder.OnlyMetadata,
			builder.WithPredicates(afterStartup, predicate.LabelChangedPredicate{})).
		Watches(&v1alpha1.CustomMeter{}, handler.EnqueueRequestsFromMapFunc(c.naming), builder.WithPredicates(afterStartup, predicate.GenerationChangedPredicate{})).
		WatchesRawSource(m.RequeueOnRecovery(func(ctx context.Context) []reconcile.Request {
			return c.accounts(ctx, func(*v1alpha1.BillingAccount) bool { return true })
		})).
		Complete(reconciler.NewReconciler[*v1alpha1.BillingAccount](mgr, o, kind, c.statuses, c))
}

// evidenceChanged matches the status updates of a backup tool or charge run after which a check can have another result.
func evidenceChanged() predicate.Predicate {
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		before, ok := e.ObjectOld.(*v1alpha1.BillingAccount)
		after, same := e.ObjectNew.(*v1alpha1.BillingAccount)
		return ok && same && (before.Status.RecordedUID != after.Status.RecordedUID ||
			!slices.EqualFunc(before.Status.Credits, after.Status.Credits, func(x, y v1alpha1.CreditBalance) bool { return x.Drawn == y.Drawn }))
	}}
}

func (c *connector) forget(_ context.Context, e event.DeleteEvent, _ workqueue.TypedRateLimitingInterface[reconcile.Request]) {
	c.histories.Delete(e.Object.GetName())
}

// overlapping maps an account to the others that select one of its namespaces.
func (c *connector) overlapping(ctx context.Context, o client.Object) []reconcile.Request {
	a, ok := o.(*v1alpha1.BillingAccount)
	if !ok {
		return nil
	}
	found, _ := conflicts(ctx, c.cache, a) // A synced cache does not fail.
	requests := make([]reconcile.Request, len(found))
	for i := range found {
		requests[i].Name = found[i].account
	}
	return requests
}

// selecting maps a namespace to the accounts that select it.
func (c *connector) selecting(ctx context.Context, ns client.Object) []reconcile.Request {
	return c.accounts(ctx, func(a *v1alpha1.BillingAccount) bool {
		return objects.Selects(&a.Spec.NamespaceSelector)(ns.GetLabels())
	})
}

// naming maps a CustomMeter to the accounts whose terms name it.
func (c *connector) naming(ctx context.Context, m client.Object) []reconcile.Request {
	return c.accounts(ctx, func(a *v1alpha1.BillingAccount) bool {
		return len(objects.AccountWarnings(a, func(name string) bool { return name != m.GetName() })) > 0
	})
}

func (c *connector) accounts(ctx context.Context, matches func(*v1alpha1.BillingAccount) bool) []reconcile.Request {
	list := &v1alpha1.BillingAccountList{}
	if err := c.cache.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil { // A synced cache does not fail.
		return nil
	}
	var requests []reconcile.Request
	for i := range list.Items {
		if a := &list.Items[i]; matches(a) {
			requests = append(requests, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(a)})
		}
	}
	return requests
}
