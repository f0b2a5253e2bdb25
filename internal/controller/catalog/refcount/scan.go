package refcount

import (
	"context"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
)

// beingDiscovered reports whether the scan that created c is still running. The first
// status write waits for it, because the number of versions is still changing.
func (r *Reconciler) beingDiscovered(c *v1alpha1.Component) bool {
	return len(c.Status.Conditions) == 0 && c.DeletionTimestamp == nil && objects.Discovered(c) &&
		r.opts.Scans.Running(c.Namespace) && r.opts.Clock.Since(c.CreationTimestamp.Time) < r.opts.SettleMax
}

// firstCountMustWait reports whether cv is newly discovered and locks that may name it are
// still to be written, each of which would change its count. It waits at most SettleMax
// for its own lock, and as long again for the others in its namespace.
func (r *Reconciler) firstCountMustWait(ctx context.Context, cv *v1alpha1.ComponentVersion) bool {
	if !objects.Discovered(cv) || cv.DeletionTimestamp != nil || meta.FindStatusCondition(cv.Status.Conditions, v1alpha1.TypeInUse) != nil {
		return false
	}
	resolved := meta.FindStatusCondition(cv.Status.Conditions, v1alpha1.TypeClosureResolved)
	if resolved == nil {
		return r.opts.Clock.Since(cv.CreationTimestamp.Time) < r.opts.SettleMax
	}
	return r.opts.Clock.Since(resolved.LastTransitionTime.Time) < r.opts.SettleMax && r.anyAwaitingLock(ctx, cv.Namespace)
}

// anyAwaitingLock checks the version that it found last before it lists them all, because
// every waiting version asks once per batchDelay. An error only ends the wait early.
func (r *Reconciler) anyAwaitingLock(ctx context.Context, namespace string) bool {
	last, _ := r.awaited.Load(namespace)
	if key, ok := last.(client.ObjectKey); ok {
		var cv v1alpha1.ComponentVersion
		if r.client.Get(ctx, key, &cv, client.UnsafeDisableDeepCopy) == nil && objects.AwaitingLock(&cv) {
			return true
		}
	}
	var list v1alpha1.ComponentVersionList
	err := r.client.List(ctx, &list, client.MatchingFields{objects.IndexAwaitingLock: namespace}, client.Limit(1), client.UnsafeDisableDeepCopy)
	if err != nil || len(list.Items) == 0 {
		r.awaited.Delete(namespace)
		return false
	}
	r.awaited.Store(namespace, client.ObjectKeyFromObject(&list.Items[0]))
	return true
}
