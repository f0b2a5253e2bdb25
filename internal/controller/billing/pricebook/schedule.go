package pricebook

import (
	"context"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	ctrlevent "sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
	"github.com/provider-finops/provider-finops/internal/controller/billing/warnings"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/core/billing/warning"
)

// scheduleName names the controller that records schedules.
const scheduleName = "pricebook-schedule"

// setupSchedules records each schedule in the database, which then refuses other rates
// from collectors that predate scheduled rates. It has its own queue, so that a database
// outage cannot delay an election.
func setupSchedules(mgr ctrl.Manager, o reconciler.Options, m *mirror.Mirror) error {
	if m == nil {
		return nil
	}
	o.MaxConcurrentReconciles = 1

	return ctrl.NewControllerManagedBy(mgr).
		Named(scheduleName).
		WithOptions(o.ForControllerRuntime()).
		For(&v1alpha1.PriceBook{}, builder.WithPredicates(changed())).
		Complete(reconcile.Func(func(ctx context.Context, r reconcile.Request) (reconcile.Result, error) {
			b := &v1alpha1.PriceBook{}
			if err := mgr.GetClient().Get(ctx, r.NamespacedName, b); err != nil {
				return reconcile.Result{}, errors.Wrap(client.IgnoreNotFound(err), "cannot read the PriceBook")
			}
			unused, err := m.StoreSchedule(ctx, string(b.UID), objects.PriceBook(b))
			if unused {
				return reconcile.Result{RequeueAfter: o.Poll}, nil // A collector may start to use the PriceBook.
			}
			return reconcile.Result{}, err
		}))
}

// warnOfEdits emits events about edits of past rates. They come from the watch, because
// a reconcile does not know the previous spec.
func warnOfEdits(record event.Recorder, o reconciler.Options) handler.EventHandler {
	return handler.Funcs{UpdateFunc: func(_ context.Context, e ctrlevent.UpdateEvent, _ requests) {
		before, ok := e.ObjectOld.(*v1alpha1.PriceBook)
		after, same := e.ObjectNew.(*v1alpha1.PriceBook)
		if ok && same && before.UID == after.UID && before.Generation != after.Generation {
			warnings.Record(record, after, warning.Limit(warning.ScheduleEdited(objects.PriceBook(before), objects.PriceBook(after), o.Clock.Now())))
		}
	}}
}

// withCustomRates maps a CustomMeter to the PriceBooks whose warnings may depend on it.
func withCustomRates(c client.Reader) handler.MapFunc {
	return func(ctx context.Context, _ client.Object) []reconcile.Request {
		books := &v1alpha1.PriceBookList{}
		if err := c.List(ctx, books, client.UnsafeDisableDeepCopy); err != nil { // A synced cache does not fail.
			return nil
		}
		var found []reconcile.Request
		for i := range books.Items {
			if b := &books.Items[i]; objects.PriceBook(b).HasCustomRates() {
				found = append(found, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(b)})
			}
		}
		return found
	}
}
