// Package rendertask reconciles RenderTasks. The external resource of a task is an OCI
// artifact in its Target's render registry. See docs/design/catalog.md#rendering.
package rendertask

import (
	"context"
	"sync"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/utils/keymutex"
	"k8s.io/utils/lru"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/options"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
)

const name = "solar-rendertask"

var (
	renderSeconds = prometheus.NewHistogramVec(prometheus.HistogramOpts{
		Name: "solar_rendertask_seconds", Help: "Time to fetch, render and push a RenderTask, by the reason of its Rendered condition.",
		Buckets: prometheus.ExponentialBuckets(0.02, 4, 7),
	}, []string{"reason"})
	renderBytes = prometheus.NewHistogram(prometheus.HistogramOpts{
		Name: "solar_render_bytes", Help: "Size of the artifacts that RenderTasks pushed.", Buckets: prometheus.ExponentialBuckets(4096, 4, 8),
	})
	registerMetrics = sync.OnceFunc(func() { metrics.Registry.MustRegister(renderSeconds, renderBytes) })
)

// external implements the managed reconciler's client for all tasks.
type external struct {
	options     options.Options
	cache, live client.Reader
	recorder    event.Recorder
	requeue     *reconciler.RequeueHints

	// rejections maps the UID of a task with bad input to its last rejection.
	rejections *lru.Cache
	// repositories keeps one task from deleting content while another pushes the same.
	repositories keymutex.KeyMutex
}

// Setup adds the RenderTask controller to the manager.
func Setup(mgr ctrl.Manager, o options.Options) error {
	registerMetrics()
	e := &external{
		options: o, cache: mgr.GetClient(), live: mgr.GetAPIReader(), recorder: reconciler.Recorder(mgr, name),
		requeue: &reconciler.RequeueHints{}, rejections: lru.New(1 << 14), repositories: keymutex.NewHashed(1024),
	}
	connect := managed.TypedExternalConnectorFn[*v1alpha1.RenderTask](
		func(context.Context, *v1alpha1.RenderTask) (managed.TypedExternalClient[*v1alpha1.RenderTask], error) {
			return e, nil
		})
	kind := reconciler.Kind{Name: name, GVK: v1alpha1.RenderTaskGroupVersionKind, Finalizer: objects.TaskFinalizer, Requeue: e.requeue}
	finished := predicate.NewPredicateFuncs(func(obj client.Object) bool {
		task, ok := obj.(*v1alpha1.RenderTask)
		return ok && cleanedUp(task)
	})
	return ctrl.NewControllerManagedBy(mgr).
		Named(name).
		WithOptions(o.ForControllerRuntime()).
		For(&v1alpha1.RenderTask{}, builder.WithPredicates(predicate.Or(resource.DesiredStateChanged(), finished))).
		Complete(reconciler.NewReconciler(mgr, o.Options, kind, reconciler.NewStatusWriter(mgr.GetClient()), connect, managed.WithManagementPolicies()))
}

// Disconnect does nothing, because registry clients are shared.
func (*external) Disconnect(context.Context) error { return nil }

func (e *external) lockRepository(task *v1alpha1.RenderTask) (unlock func()) {
	e.repositories.LockKey(task.Spec.Repository)
	return func() { _ = e.repositories.UnlockKey(task.Spec.Repository) }
}
