// Package changes helps catalog controllers react to changes of objects that several
// controllers write, and change the finalizers of such objects.
package changes

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/internal/core/catalog"
)

// A Queue is the work queue of a controller.
type Queue = workqueue.TypedRateLimitingInterface[reconcile.Request]

// Request returns the request to reconcile an object.
func Request(ref catalog.Ref) reconcile.Request {
	return reconcile.Request{NamespacedName: client.ObjectKey(ref)}
}

// Handler passes both states of a changed object to handle. Before is nil for a
// creation, and after for a deletion.
func Handler[T client.Object](handle func(ctx context.Context, before, after T, q Queue)) handler.EventHandler {
	call := func(ctx context.Context, before, after client.Object, q Queue) {
		typedBefore, _ := before.(T)
		typedAfter, _ := after.(T)
		handle(ctx, typedBefore, typedAfter, q)
	}
	return handler.Funcs{
		CreateFunc: func(ctx context.Context, e event.CreateEvent, q Queue) { call(ctx, nil, e.Object, q) },
		DeleteFunc: func(ctx context.Context, e event.DeleteEvent, q Queue) { call(ctx, e.Object, nil, q) },
		UpdateFunc: func(ctx context.Context, e event.UpdateEvent, q Queue) {
			if e.ObjectOld.GetUID() == e.ObjectNew.GetUID() {
				call(ctx, e.ObjectOld, e.ObjectNew, q)
				return
			}
			// The object was recreated while the watch was interrupted.
			call(ctx, e.ObjectOld, nil, q)
			call(ctx, nil, e.ObjectNew, q)
		},
	}
}

// SetFinalizers adds the finalizers that are true in wanted and removes those that are
// false. It adds none to an object that is being deleted, which the API server forbids.
// It fails with a conflict if a write is needed and obj is outdated.
func SetFinalizers(ctx context.Context, c client.Writer, obj client.Object, wanted map[string]bool) error {
	before, _ := obj.DeepCopyObject().(client.Object)
	for _, finalizer := range slices.Sorted(maps.Keys(wanted)) {
		if !wanted[finalizer] {
			controllerutil.RemoveFinalizer(obj, finalizer)
		} else if obj.GetDeletionTimestamp() == nil {
			controllerutil.AddFinalizer(obj, finalizer)
		}
	}
	if slices.Equal(before.GetFinalizers(), obj.GetFinalizers()) {
		return nil
	}
	if err := c.Patch(ctx, obj, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})); err != nil {
		return fmt.Errorf("cannot update the finalizers of %s: %w", client.ObjectKeyFromObject(obj), err)
	}
	return nil
}
