package subscriptionset

import (
	"context"
	"maps"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/sets"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
)

// Name of the controller.
const Name = "subscriptionset"

const (
	// debounce merges bursts of events, because each reconcile visits every namespace.
	debounce = 200 * time.Millisecond

	// closeTimeout limits the database write for a removed set.
	closeTimeout = 30 * time.Second
)

type queue = workqueue.TypedRateLimitingInterface[reconcile.Request]

// Setup adds the SubscriptionSet controller to the manager. m is nil without a database.
func Setup(mgr ctrl.Manager, o reconciler.Options, m *mirror.Mirror, clockOffset time.Duration) error {
	c := &connector{
		client: mgr.GetClient(), live: mgr.GetAPIReader(), statuses: reconciler.NewStatusWriter(mgr.GetClient()),
		mirror: m, clock: o.Clock, clockOffset: clockOffset,
	}
	kind := reconciler.Kind{Name: Name, GVK: v1alpha1.SubscriptionSetGroupVersionKind, Finalizer: v1alpha1.SubscriptionSetFinalizer, NeedsFinalizer: prunes, Poll: poll}
	o.MaxConcurrentReconciles = 1 // A set must see what another one has created.
	changed := builder.WithPredicates(predicate.Funcs{UpdateFunc: matters})

	return ctrl.NewControllerManagedBy(mgr).
		Named(Name).
		WithOptions(o.ForControllerRuntime()).
		For(&v1alpha1.SubscriptionSet{}, builder.WithPredicates(resource.DesiredStateChanged())).
		Watches(&v1alpha1.SubscriptionSet{}, c.allSets(), changed).
		Watches(&v1alpha1.SubscriptionSet{}, closeRow(m, o.Logger.WithValues("controller", Name))).
		Watches(&v1alpha1.Subscription{}, c.allSets(), changed).
		Watches(&v1alpha1.Offering{}, c.allSets(), changed).
		Watches(&corev1.Namespace{}, c.allSets(), builder.OnlyMetadata, changed).
		WatchesRawSource(m.RequeueOnRecovery(c.requests)).
		Complete(reconciler.NewReconciler[*v1alpha1.SubscriptionSet](mgr, o, kind, c.statuses, c))
}

// prunes limits the finalizer to the sets that need it. Helm deletes the controller before
// the chart's set, and would wait for a finalizer forever.
func prunes(mg resource.Managed) bool {
	set, ok := mg.(*v1alpha1.SubscriptionSet)
	return ok && set.Spec.Prune
}

// poll shortens the interval while a decision may depend on the time.
func poll(mg resource.Managed, common time.Duration) time.Duration {
	if set, ok := mg.(*v1alpha1.SubscriptionSet); ok && !meta.IsStatusConditionTrue(set.Status.Conditions, v1alpha1.TypeCovered) {
		return min(common, sets.SettleTime/2)
	}
	return common
}

// matters drops the updates that cannot change a plan, such as those of costs.
func matters(e event.UpdateEvent) bool {
	before := e.ObjectOld
	after := e.ObjectNew
	if before.GetUID() != after.GetUID() || before.GetGeneration() != after.GetGeneration() || !before.GetDeletionTimestamp().Equal(after.GetDeletionTimestamp()) ||
		!maps.Equal(before.GetLabels(), after.GetLabels()) || !maps.Equal(before.GetAnnotations(), after.GetAnnotations()) {
		return true
	}
	return state(before) != state(after)
}

// A statusSummary holds the status fields that a plan depends on.
type statusSummary struct {
	activated, deactivated bool                   // Of a Subscription.
	readyReason            xpv2.ConditionReason   // Of a Subscription.
	ready                  metav1.ConditionStatus // Of an Offering.
}

func state(o client.Object) statusSummary {
	switch o := o.(type) {
	case *v1alpha1.Subscription:
		return statusSummary{
			activated:   o.Status.ActivatedAt != nil,
			deactivated: o.Status.DeactivatedAt != nil,
			readyReason: o.GetCondition(v1alpha1.TypeReady).Reason,
		}
	case *v1alpha1.Offering:
		return statusSummary{ready: o.Status.Ready}
	}
	return statusSummary{}
}

func (c *connector) allSets() handler.EventHandler {
	enqueue := func(ctx context.Context, q queue) {
		for _, r := range c.requests(ctx) {
			q.AddAfter(r, debounce)
		}
	}
	return handler.Funcs{
		CreateFunc: func(ctx context.Context, e event.CreateEvent, q queue) {
			if !e.IsInInitialList { // Every set is reconciled at startup anyway.
				enqueue(ctx, q)
			}
		},
		UpdateFunc: func(ctx context.Context, _ event.UpdateEvent, q queue) { enqueue(ctx, q) },
		DeleteFunc: func(ctx context.Context, _ event.DeleteEvent, q queue) { enqueue(ctx, q) },
	}
}

func (c *connector) requests(ctx context.Context) []reconcile.Request {
	sets := &v1alpha1.SubscriptionSetList{}
	if err := c.client.List(ctx, sets, client.UnsafeDisableDeepCopy); err != nil { // A synced cache does not fail.
		return nil
	}
	requests := make([]reconcile.Request, len(sets.Items))
	for i := range sets.Items {
		requests[i].Name = sets.Items[i].Name
	}
	return requests
}

// closeRow marks a removed set as deleted in the database. No charge depends on that.
func closeRow(m *mirror.Mirror, log logging.Logger) handler.EventHandler {
	return handler.Funcs{DeleteFunc: func(ctx context.Context, e event.DeleteEvent, _ queue) {
		ctx, cancel := context.WithTimeout(ctx, closeTimeout)
		defer cancel()
		if err := m.CloseObject(ctx, postgres.SubscriptionSets, string(e.Object.GetUID())); err != nil {
			log.Info("cannot record the removal of a SubscriptionSet", "name", e.Object.GetName(), "error", err.Error())
		}
	}}
}
