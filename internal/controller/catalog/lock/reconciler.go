// Package lock resolves the dependencies of each ComponentVersion and stores the chosen
// versions in its spec.lock. See docs/design/catalog.md#lock-resolver.
package lock

import (
	"context"
	"errors"
	"slices"
	"time"

	xpevent "github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/prometheus/client_golang/prometheus"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/options"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/resolve"
	"github.com/provider-finops/provider-finops/internal/kube"
)

// retryDelay gives the cache and the event handlers time to catch up.
const retryDelay = 100 * time.Millisecond

// A Reconciler resolves the dependencies of ComponentVersions.
type Reconciler struct {
	client   client.Client
	live     client.Reader // Bypasses the cache.
	recorder xpevent.Recorder
	opts     options.Options

	snapshots  snapshots
	deliveries *deliveries
	writes     *kube.WriteTracker
}

// NewReconciler returns a reconciler that reads from c, which may be cached, and
// confirms its results with the uncached reader live.
func NewReconciler(c client.Client, live client.Reader, recorder xpevent.Recorder, o options.Options) *Reconciler {
	return &Reconciler{client: c, live: live, recorder: recorder, opts: o, deliveries: newDeliveries(o), writes: kube.NewWriteTracker(c)}
}

// Reconcile resolves one ComponentVersion once the catalog has stopped changing.
func (r *Reconciler) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	ref := catalog.Ref(req.NamespacedName)
	requeue, err := r.reconcileRoot(ctx, ref)
	switch {
	case kerrors.IsNotFound(err):
		r.writes.Forget(&v1alpha1.ComponentVersion{}, req.NamespacedName)
		r.deliveries.forget(ref)
		return reconcile.Result{}, nil
	case kerrors.IsConflict(err):
		return reconcile.Result{RequeueAfter: retryDelay}, nil
	case err != nil:
		return reconcile.Result{}, err
	default:
		return reconcile.Result{RequeueAfter: requeue}, nil
	}
}

func (r *Reconciler) reconcileRoot(ctx context.Context, ref catalog.Ref) (time.Duration, error) {
	cv := &v1alpha1.ComponentVersion{}
	if err := r.client.Get(ctx, objects.Key(ref), cv); err != nil {
		return 0, err
	}
	if r.writes.IsStale(cv) {
		return 0, nil // The watch event of the last write requeues cv.
	}
	r.writes.Forget(cv, objects.Key(ref)) // After an etcd restore, cv would otherwise stay stale.
	if wait := r.settleTime(ctx, cv); wait > 0 {
		return wait, r.reportSettling(ctx, cv)
	}
	current, err := r.snapshots.get(ctx, r.client, r.opts.PublicCatalogs)
	if err != nil {
		return 0, err
	}
	// The snapshot may contain the first versions of a new burst of changes.
	if wait := r.settleTime(ctx, cv); wait > 0 {
		return wait, nil
	}
	root := current.catalog.Current(new(current.keys.Version(cv)))
	if root == nil {
		r.snapshots.invalidate()
		return retryDelay, nil
	}
	r.deliveries.forget(ref)

	timer := prometheus.NewTimer(resolveSeconds)
	result := resolve.Resolve(current.catalog, root, r.opts.ResolveBudget)
	timer.ObserveDuration()
	resolveSteps.Observe(float64(result.Steps))

	read := cv.ResourceVersion
	err = r.commit(ctx, cv, current.catalog, result)
	if cv.ResourceVersion != read {
		r.writes.Record(ctx, cv)
	}
	if errors.Is(err, errUnavailable) {
		r.snapshots.invalidate()
		return retryDelay, nil
	}
	return 0, err
}

// settleTime returns how long cv must wait for more versions to arrive.
func (r *Reconciler) settleTime(ctx context.Context, cv *v1alpha1.ComponentVersion) time.Duration {
	wait := r.deliveries.wait(objects.Ref(cv))
	if wait == 0 || metav1.HasAnnotation(cv.ObjectMeta, v1alpha1.AnnotationResolveNow) || r.lostDependency(ctx, cv) {
		return 0
	}
	return wait
}

// lostDependency reports whether cv counts as resolved although a version that it
// relies on is no longer available.
func (r *Reconciler) lostDependency(ctx context.Context, cv *v1alpha1.ComponentVersion) bool {
	// A root that is being deleted is not ready anyway. Letting it wait avoids one
	// snapshot per object when a whole namespace is deleted.
	if cv.DeletionTimestamp != nil || !meta.IsStatusConditionTrue(cv.Status.Conditions, v1alpha1.TypeDependenciesResolved) {
		return false
	}
	inForce := *cv
	if cv.Status.LockDigest == "" {
		inForce.Spec.Lock = nil
	}
	return slices.ContainsFunc(objects.Consumer(&inForce).Uses, func(ref catalog.Ref) bool {
		var used v1alpha1.ComponentVersion
		return r.client.Get(ctx, objects.Key(ref), &used, client.UnsafeDisableDeepCopy) != nil || !available(&used)
	})
}

func available(cv *v1alpha1.ComponentVersion) bool {
	return cv.DeletionTimestamp == nil && !objects.SourceRemoved(cv)
}
