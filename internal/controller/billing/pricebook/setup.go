package pricebook

import (
	"context"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/fields"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects/meters"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
	"github.com/provider-finops/provider-finops/internal/controller/billing/opencost"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
)

// Name of the controller.
const Name = "pricebook-controller"

// Settings configure the PriceBook controller.
type Settings struct {
	// OpenCost is the installation that receives the prices. It is zero if there is none.
	OpenCost opencost.Installation

	// Namespaces restricts the election. Empty means all namespaces.
	Namespaces []string

	// Meters is closed while CustomMeters cannot be read.
	Meters *meters.Gate

	// Mirror records scheduled rates in the database. Nil disables that.
	Mirror *mirror.Mirror
}

// Setup adds the PriceBook controller to the manager.
func Setup(mgr ctrl.Manager, o reconciler.Options, s Settings) error {
	err := metrics.Registry.Register(collector{reader: mgr.GetClient()})
	var registered prometheus.AlreadyRegisteredError // Managers in one process share the registry.
	if err != nil && !errors.As(err, &registered) {
		return errors.Wrap(err, "cannot register the metrics of PriceBooks")
	}

	// The source drains this channel independently of the worker, so a reconcile can
	// send on it without deadlock or loss.
	won := make(chan event.TypedGenericEvent[*v1alpha1.PriceBook], 1)
	if err := setupSchedules(mgr, o, s.Mirror); err != nil {
		return err
	}

	// Concurrent reconciles would run the same election and conflict.
	o.MaxConcurrentReconciles = 1

	b := ctrl.NewControllerManagedBy(mgr).
		Named(Name).
		WithOptions(o.ForControllerRuntime()).
		For(&v1alpha1.PriceBook{}, builder.WithPredicates(changed())).
		Watches(&v1alpha1.PriceBook{}, toBooks(mgr.GetClient(), s.Namespaces), builder.WithPredicates(changed())).
		WatchesRawSource(source.Channel(won, &handler.TypedEnqueueRequestForObject[*v1alpha1.PriceBook]{})).
		Watches(&v1alpha1.PriceBook{}, warnOfEdits(reconciler.Recorder(mgr, Name), o)).
		WatchesRawSource(s.Meters.Watch(mgr.GetCache(), withCustomRates(mgr.GetClient())))
	if s.OpenCost.Exists() {
		documents, err := documentCache(mgr, s.OpenCost)
		if err != nil {
			return err
		}
		b = b.WatchesRawSource(source.Kind(documents, &corev1.ConfigMap{}, toWinner(mgr.GetClient(), s.Namespaces)))
	}

	return b.Complete(newReconciler(mgr, o, s, func(ctx context.Context, b *v1alpha1.PriceBook) {
		select {
		case won <- event.TypedGenericEvent[*v1alpha1.PriceBook]{Object: b}:
		case <-ctx.Done():
		}
	}))
}

func newReconciler(mgr ctrl.Manager, o reconciler.Options, s Settings, enqueue func(context.Context, *v1alpha1.PriceBook)) reconcile.Reconciler {
	statuses := reconciler.NewStatusWriter(mgr.GetClient())
	requeue := &reconciler.RequeueHints{}
	kind := reconciler.Kind{Name: Name, GVK: v1alpha1.PriceBookGroupVersionKind, Requeue: requeue, Poll: poll}

	return reconciler.NewReconciler[*v1alpha1.PriceBook](mgr, o, kind, statuses, &connector{
		client:   mgr.GetClient(),
		live:     mgr.GetAPIReader(),
		statuses: statuses,
		settings: s,
		clock:    o.Clock,
		record:   reconciler.Recorder(mgr, Name),
		requeue:  requeue,
		enqueue:  enqueue,
	})
}

// documentCache returns a cache that watches only the pricing ConfigMap. The
// manager's cache would hold every ConfigMap in the cluster.
func documentCache(mgr ctrl.Manager, i opencost.Installation) (cache.Cache, error) {
	c, err := cache.New(mgr.GetConfig(), cache.Options{
		HTTPClient: mgr.GetHTTPClient(),
		Scheme:     mgr.GetScheme(),
		Mapper:     mgr.GetRESTMapper(),
		ByObject: map[client.Object]cache.ByObject{&corev1.ConfigMap{}: {
			Namespaces: map[string]cache.Config{i.Namespace: {FieldSelector: fields.OneTermEqualSelector("metadata.name", ConfigMapName)}},
		}},
	})
	if err != nil {
		return nil, errors.Wrap(err, "cannot create the cache for the pricing ConfigMap")
	}

	return c, errors.Wrap(mgr.Add(c), "cannot add the cache for the pricing ConfigMap")
}
