package reconciler

import (
	"context"
	"sync"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// The requeue delay of an object whose cached copy is stale doubles from minStaleRetry to
// maxStaleRetry.
const (
	minStaleRetry = time.Second
	maxStaleRetry = 32 * time.Second
)

// skipStale requeues an object without calling next while the cache has not seen its last
// write. Such a reconcile can only end in a conflict, and its requests would add to the
// load that delays the watch. It must be called before statuses is used.
func skipStale(scheme *runtime.Scheme, gvk schema.GroupVersionKind, statuses *StatusWriter, next reconcile.Reconciler) reconcile.Reconciler {
	statuses.unseen = &unseenWrites{byName: map[client.ObjectKey]unseenWrite{}}

	return reconcile.Func(func(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
		cached, ok := resource.MustCreateObject(gvk, scheme).(client.Object)
		if !ok || statuses.client.Get(ctx, request.NamespacedName, cached, client.UnsafeDisableDeepCopy) != nil {
			cached = nil
		}
		if delay := statuses.unseen.check(request.NamespacedName, cached); delay > 0 {
			return reconcile.Result{RequeueAfter: delay}, nil
		}
		if cached != nil && statuses.isStale(cached) { // An older list has replaced the cache.
			return reconcile.Result{RequeueAfter: minStaleRetry}, nil
		}
		return next.Reconcile(ctx, request)
	})
}

// unseenWrites holds each object's last write until a reconcile finds it in the cache. It
// has no size limit: while the informer lists again, the cache can miss a write to every object.
type unseenWrites struct {
	mu     sync.Mutex
	byName map[client.ObjectKey]unseenWrite
}

type unseenWrite struct {
	uid             types.UID
	resourceVersion string
	retry           time.Duration // The last requeue delay, or zero.
}

// add records the response to a write. The receiver may be nil.
func (u *unseenWrites) add(written client.Object) {
	if u == nil {
		return
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	u.byName[client.ObjectKeyFromObject(written)] = unseenWrite{uid: written.GetUID(), resourceVersion: written.GetResourceVersion()}
}

// check returns the next requeue delay if cached predates the last write. Otherwise it
// forgets that write and returns zero. cached is nil if the object does not exist.
func (u *unseenWrites) check(key client.ObjectKey, cached client.Object) time.Duration {
	u.mu.Lock()
	defer u.mu.Unlock()
	w, ok := u.byName[key]
	if !ok || cached == nil || cached.GetUID() != w.uid || !predates(cached, w.resourceVersion) {
		delete(u.byName, key)
		return 0
	}
	w.retry = min(max(2*w.retry, minStaleRetry), maxStaleRetry)
	u.byName[key] = w
	return w.retry
}

// A trackingClient counts its patches as writes of a StatusWriter.
type trackingClient struct {
	client.Client

	statuses *StatusWriter
}

// Patch implements client.Writer.
func (c trackingClient) Patch(ctx context.Context, obj client.Object, patch client.Patch, opts ...client.PatchOption) error {
	return c.statuses.write(ctx, obj, func() error { return c.Client.Patch(ctx, obj, patch, opts...) })
}
