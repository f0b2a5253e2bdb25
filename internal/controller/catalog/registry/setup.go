// Package registry reconciles Registries. It finds the component versions in each, by scans
// and from webhook notifications, and writes them as Components and ComponentVersions.
package registry

import (
	"net/http"
	"time"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	ctrlevent "sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/options"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
)

const name = "solar-registry"

// Setup adds the controller and, if it has an address, the webhook receiver.
func Setup(mgr ctrl.Manager, o options.Options) error {
	hooks, err := setupController(mgr, o)
	if err != nil {
		return err
	}
	if o.DiscoveryWebhookAddress == "" {
		return nil
	}
	return mgr.Add(&manager.Server{
		Name: "discovery webhook",
		Server: &http.Server{
			Addr: o.DiscoveryWebhookAddress, Handler: hooks,
			ReadHeaderTimeout: 10 * time.Second, ReadTimeout: 30 * time.Second, IdleTimeout: time.Minute, MaxHeaderBytes: 64 << 10,
		},
		OnlyServeWhenLeader: true, // Notifications are queued in memory.
		ShutdownTimeout:     new(5 * time.Second),
	})
}

// setupController returns the HTTP handler that passes notifications to the controller.
func setupController(mgr ctrl.Manager, o options.Options) (http.Handler, error) {
	registerMetrics()
	r := &Reconciler{client: mgr.GetClient(), live: mgr.GetAPIReader(), events: reconciler.Recorder(mgr, name), options: o}
	notified := make(chan ctrlevent.GenericEvent, 64)
	err := ctrl.NewControllerManagedBy(mgr).Named(name).WithOptions(o.ForControllerRuntime()).
		For(&v1alpha1.Registry{}, builder.WithPredicates(predicate.Or[client.Object](
			predicate.GenerationChangedPredicate{}, predicate.AnnotationChangedPredicate{},
			predicate.Funcs{UpdateFunc: func(e ctrlevent.UpdateEvent) bool { return e.ObjectOld.GetUID() != e.ObjectNew.GetUID() }},
		))).
		WatchesRawSource(source.Channel(notified, &handler.EnqueueRequestForObject{})).
		Complete(r)
	mux := http.NewServeMux()
	mux.Handle("POST /webhook/{path...}", &receiver{client: r.client, options: o, states: &r.states, notified: notified})
	return mux, err
}
