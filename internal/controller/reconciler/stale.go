package reconciler

import (
	"context"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// staleRetry is the requeue delay of an object whose cached copy is stale.
const staleRetry = time.Second

// skipStale requeues an object without calling next while the cache has not seen its last
// status write. Such a reconcile can only end in a conflict, and its requests would add to
// the load that delays the watch.
func skipStale(scheme *runtime.Scheme, gvk schema.GroupVersionKind, statuses *StatusWriter, next reconcile.Reconciler) reconcile.Reconciler {
	return reconcile.Func(func(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
		cached, ok := resource.MustCreateObject(gvk, scheme).(client.Object)
		if ok && statuses.client.Get(ctx, request.NamespacedName, cached, client.UnsafeDisableDeepCopy) == nil && statuses.isStale(cached) {
			return reconcile.Result{RequeueAfter: staleRetry}, nil
		}
		return next.Reconcile(ctx, request)
	})
}
