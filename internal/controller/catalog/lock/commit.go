package lock

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/changes"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/resolve"
	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
	"github.com/provider-finops/provider-finops/internal/kube"
)

// errUnavailable means that a version was chosen from an outdated cache.
var errUnavailable = errors.New("a chosen version is no longer available")

// commit stores a result in three steps:
//
//  1. Write the lock to the spec, which protects its versions from deletion.
//  2. Confirm without the cache that their deletion has not begun.
//  3. Write the lock's digest to the status, which allows its deployment.
//
// Deletion also writes first and reads afterwards, so one side always sees the other.
func (r *Reconciler) commit(ctx context.Context, cv *v1alpha1.ComponentVersion, c *snapshot.Catalog, result resolve.Result) error {
	previous := cv.DeepCopy()
	if err := r.propose(ctx, cv, result); tooLarge(err) {
		return r.reportTooLarge(ctx, cv, err)
	} else if err != nil {
		return err
	}
	desired := cv.DeepCopy()
	setStatus(desired, result)
	if equality.Semantic.DeepEqual(cv.Status, desired.Status) {
		return nil
	}

	for _, ref := range result.Confirm {
		err := r.confirm(ctx, c.Get(ref))
		if errors.Is(err, errUnavailable) {
			return cmp.Or(r.rollBack(ctx, cv, previous), err)
		}
		if err != nil {
			return err
		}
	}

	if err := r.updateStatus(ctx, cv, func() { setStatus(cv, result) }); tooLarge(err) {
		return r.reportTooLarge(ctx, cv, err)
	} else if err != nil {
		return err
	}
	r.recordEvents(previous, cv, result)
	return nil
}

// propose writes the lock and the references of the direct dependencies, and removes
// the annotations that have been used.
func (r *Reconciler) propose(ctx context.Context, cv *v1alpha1.ComponentVersion, result resolve.Result) error {
	// After a crash or a manual edit, the status can already have the new digest. Writing
	// the spec would then commit the lock before it is confirmed.
	if result.Closure.OK() && result.Lock.Digest == cv.Status.LockDigest && !objects.Lock(cv).Committed(cv.Status.LockDigest) {
		if err := r.updateStatus(ctx, cv, func() { withdraw(cv) }); err != nil {
			return err
		}
	}
	next := cv.DeepCopy()
	if result.Closure.OK() {
		objects.SetLock(next, result.Lock)
		if result.Downgrades != "" {
			delete(next.Annotations, v1alpha1.AnnotationAllowDowngrade)
		}
	}
	for i, d := range result.Dependencies {
		next.Spec.Dependencies[i].ComponentVersionRef = nil
		if d.Ref != (catalog.Ref{}) {
			next.Spec.Dependencies[i].ComponentVersionRef = new(objects.Reference(d.Ref, cv.Namespace))
		}
	}
	delete(next.Annotations, v1alpha1.AnnotationResolveNow)
	metav1.SetMetaDataLabel(&next.ObjectMeta, v1alpha1.LabelLayer, string(cv.Spec.Layer))
	if equality.Semantic.DeepEqual(cv, next) {
		return nil
	}
	if err := r.client.Update(ctx, next); err != nil {
		return fmt.Errorf("cannot write the lock: %w", err)
	}
	*cv = *next
	return nil
}

// confirm returns errUnavailable unless the API server still has the chosen version.
func (r *Reconciler) confirm(ctx context.Context, chosen *snapshot.Item) error {
	err := kube.RetryOnConflict(func() error {
		cv := &v1alpha1.ComponentVersion{}
		if err := r.live.Get(ctx, objects.Key(chosen.Ref), cv); err != nil {
			return fmt.Errorf("cannot confirm ComponentVersion %s: %w", chosen.Ref, err)
		}
		if !available(cv) || cv.Spec.Tag != chosen.Tag || cv.Spec.ManifestDigest != chosen.ManifestDigest {
			return errUnavailable
		}
		// A version that a user has just created may not have its finalizer yet.
		return changes.SetFinalizers(ctx, r.client, cv, map[string]bool{v1alpha1.FinalizerComponentVersion: true})
	})
	if kerrors.IsNotFound(err) {
		return errUnavailable
	}
	return err
}

// rollBack restores the previous lock, so that a version that was never confirmed does
// not become the minimum for later locks. It clears the digest first: the previous
// versions were unprotected in the meantime and must be confirmed again.
func (r *Reconciler) rollBack(ctx context.Context, cv, previous *v1alpha1.ComponentVersion) error {
	return kube.RetryOnConflict(func() error {
		if err := r.live.Get(ctx, client.ObjectKeyFromObject(previous), cv); err != nil {
			return err
		}
		if cv.UID != previous.UID {
			return nil
		}
		if err := r.updateStatus(ctx, cv, func() { withdraw(cv) }); err != nil {
			return err
		}
		cv.Spec.Lock = previous.Spec.Lock.DeepCopy()
		references := map[string]*v1alpha1.ObjectReference{}
		for _, d := range previous.Spec.Dependencies {
			references[d.Name] = d.ComponentVersionRef.DeepCopy()
		}
		for i, d := range cv.Spec.Dependencies {
			cv.Spec.Dependencies[i].ComponentVersionRef = references[d.Name]
		}
		for _, key := range []string{v1alpha1.AnnotationAllowDowngrade, v1alpha1.AnnotationResolveNow} {
			if value, ok := previous.Annotations[key]; ok && !metav1.HasAnnotation(cv.ObjectMeta, key) {
				metav1.SetMetaDataAnnotation(&cv.ObjectMeta, key, value)
			}
		}
		return r.client.Update(ctx, cv)
	})
}

// updateStatus applies change to cv and writes the status if it differs. Other
// controllers write the same object, so it retries conflicts that left the spec unchanged.
func (r *Reconciler) updateStatus(ctx context.Context, cv *v1alpha1.ComponentVersion, change func()) error {
	key := client.ObjectKeyFromObject(cv)
	uid := cv.UID
	generation := cv.Generation
	var err error
	return kube.RetryOnConflict(func() error {
		if err != nil {
			if readErr := r.live.Get(ctx, key, cv); readErr != nil || cv.UID != uid || cv.Generation != generation {
				return cmp.Or(readErr, err)
			}
		}
		before := cv.Status.DeepCopy()
		change()
		if equality.Semantic.DeepEqual(before, &cv.Status) {
			return nil
		}
		if err = r.client.Status().Update(ctx, cv); err != nil {
			cv.Status = *before
			return fmt.Errorf("cannot update the status: %w", err)
		}
		return nil
	})
}

// tooLarge reports whether the API server or etcd refused an object for its size. The
// errors of etcd arrive without a specific status code.
func tooLarge(err error) bool {
	return err != nil && (kerrors.IsRequestEntityTooLargeError(err) ||
		strings.Contains(err.Error(), "request is too large") || strings.Contains(err.Error(), "message larger than max"))
}
