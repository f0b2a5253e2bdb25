package reconciler

import (
	"context"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// skipStale requeues an object without calling next while the cache has not seen its last
// write. Such a reconcile can only end in a conflict, and its requests would add to the
// load that delays the watch.
func skipStale(scheme *runtime.Scheme, gvk schema.GroupVersionKind, statuses *StatusWriter, next reconcile.Reconciler) reconcile.Reconciler {
	return reconcile.Func(func(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
		cached, _ := resource.MustCreateObject(gvk, scheme).(client.Object)
		if statuses.client.Get(ctx, request.NamespacedName, cached, client.UnsafeDisableDeepCopy) != nil {
			statuses.writes.Forget(cached, request.NamespacedName)
		} else if delay := statuses.writes.Backoff(cached); delay > 0 {
			return reconcile.Result{RequeueAfter: delay}, nil
		}
		return next.Reconcile(ctx, request)
	})
}
