// Package refcount keeps ComponentVersions, Components and Registries from being deleted
// while other objects, their consumers, use them. It also deletes discovered objects that
// have left their registry. See docs/design/catalog.md#lock-resolver.
package refcount

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/sets"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/changes"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/options"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
)

const (
	controllerName = "solar/refcount"

	// batchDelay combines the changes of many consumers into one status write.
	batchDelay = time.Second
	// recountInterval applies while the API server has consumers that the cache lacks.
	recountInterval = 10 * time.Second
	resyncInterval  = 10 * time.Minute
)

// Setup adds the controllers to a manager that has the indexes of package objects. It fails
// if the manager watches all namespaces but may not list consumers in all of them.
func Setup(mgr ctrl.Manager, o options.Options) error {
	r := NewReconciler(mgr.GetClient(), mgr.GetAPIReader(), reconciler.Recorder(mgr, controllerName), o)
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	if err := r.inAllNamespaces(func(namespace client.InNamespace) error {
		return objects.EachConsumer(ctx, r.live, func(client.Object) {}, namespace, client.Limit(1))
	}); kerrors.IsForbidden(err) {
		return fmt.Errorf("reference counting needs to list ComponentVersions, Releases and Targets in all namespaces: %w", err)
	}

	named := func(name string) *builder.Builder {
		return ctrl.NewControllerManagedBy(mgr).Named(name).WithOptions(o.ForControllerRuntime())
	}
	return errors.Join(
		named(controllerName).
			Watches(&v1alpha1.ComponentVersion{}, changes.Handler(enqueueVersion)).
			Watches(&v1alpha1.ComponentVersion{}, changes.Handler(enqueueUsedVersions)).
			Watches(&v1alpha1.Release{}, changes.Handler(enqueueUsedVersions)).
			Watches(&v1alpha1.Target{}, changes.Handler(enqueueUsedVersions)).
			Complete(r),
		named(controllerName+"-component").
			For(&v1alpha1.Component{}).
			Watches(&v1alpha1.ComponentVersion{}, changes.Handler(enqueueComponent)).
			Watches(&v1alpha1.Registry{}, handler.EnqueueRequestsFromMapFunc(r.emptyComponents)).
			Complete(reconcile.Func(func(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
				return result(r.reconcileComponent(ctx, req))
			})),
		named(controllerName+"-registry").
			For(&v1alpha1.Registry{}).
			Watches(&v1alpha1.Target{}, changes.Handler(enqueueRegistry)).
			Watches(&v1alpha1.RegistryBinding{}, changes.Handler(enqueueRegistry)).
			Complete(reconcile.Func(func(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
				return result(r.reconcileRegistry(ctx, req))
			})),
	)
}

// result requeues an existing object after the given time, or at the next resync if that
// is 0. Conflicts are expected, because other controllers write the same objects.
func result(requeue time.Duration, err error) (reconcile.Result, error) {
	switch {
	case kerrors.IsConflict(err):
		return reconcile.Result{RequeueAfter: 100 * time.Millisecond}, nil
	case err != nil:
		return reconcile.Result{}, client.IgnoreNotFound(err)
	default:
		return reconcile.Result{RequeueAfter: min(cmp.Or(requeue, resyncInterval), resyncInterval)}, nil
	}
}

// enqueueVersion enqueues a changed version, without delay if it needs its finalizer or
// its deletion has just begun.
func enqueueVersion(_ context.Context, before, after *v1alpha1.ComponentVersion, q changes.Queue) {
	if after == nil {
		return
	}
	delay := batchDelay
	deleted := before != nil && before.DeletionTimestamp == nil && after.DeletionTimestamp != nil
	if deleted || !controllerutil.ContainsFinalizer(after, v1alpha1.FinalizerComponentVersion) {
		delay = 0
	}
	q.AddAfter(changes.Request(objects.Ref(after)), delay)
}

// enqueueUsedVersions enqueues the versions that a consumer has begun or ceased to use.
func enqueueUsedVersions(_ context.Context, before, after client.Object, q changes.Queue) {
	uses := func(obj client.Object) sets.Set[catalog.Ref] {
		if obj == nil {
			return nil
		}
		return sets.New(objects.Consumer(obj).Uses...)
	}
	changed := uses(before).SymmetricDifference(uses(after))
	if after != nil && after.GetDeletionTimestamp() != nil {
		// It counts only while its own deletion is blocked, which any update may signal.
		changed = changed.Union(uses(after))
	}
	for ref := range changed {
		q.AddAfter(changes.Request(ref), batchDelay)
	}
}
