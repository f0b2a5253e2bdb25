package objects

import (
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/catalog/lock"
)

// Lock returns the versions chosen for the dependencies of cv, or the zero value if
// it was never resolved. The result shares memory with cv.
func Lock(cv *v1alpha1.ComponentVersion) lock.Lock {
	stored := cv.Spec.Lock
	if stored == nil {
		return lock.Lock{}
	}
	entries := make([]lock.Entry, 0, len(stored.Entries))
	for _, e := range stored.Entries {
		entries = append(entries, lock.Entry{
			Component: e.Component, Version: e.Version, Ref: Resolve(e.ComponentVersionRef, cv.Namespace),
			ManifestDigest: e.ManifestDigest, Layer: string(e.Layer), ClusterWide: e.ClusterWide, Requires: e.Requires,
		})
	}
	return lock.Lock{Revision: stored.Revision, Digest: stored.Digest, Entries: entries, Floors: stored.Floors}
}

// SetLock stores l in the spec of cv.
func SetLock(cv *v1alpha1.ComponentVersion, l lock.Lock) {
	stored := &v1alpha1.ComponentLock{Revision: l.Revision, Digest: l.Digest, Floors: maps.Clone(l.Floors)}
	for _, e := range l.Entries {
		stored.Entries = append(stored.Entries, v1alpha1.LockEntry{
			Component: e.Component, Version: e.Version, ComponentVersionRef: Reference(e.Ref, cv.Namespace),
			ManifestDigest: e.ManifestDigest, Layer: v1alpha1.ComponentLayer(e.Layer), ClusterWide: e.ClusterWide, Requires: slices.Clone(e.Requires),
		})
	}
	cv.Spec.Lock = stored
}

// Committed reports whether the lock of cv may be deployed: the status confirms its
// digest, and the spec has not changed since.
func Committed(cv *v1alpha1.ComponentVersion) bool {
	closure := meta.FindStatusCondition(cv.Status.Conditions, v1alpha1.TypeClosureResolved)
	if closure != nil && (closure.Status != metav1.ConditionTrue || closure.ObservedGeneration != cv.Generation) {
		return false
	}
	return Lock(cv).Committed(cv.Status.LockDigest)
}

// AwaitingLock reports whether cv was discovered and has not been resolved yet, with or
// without success.
func AwaitingLock(cv *v1alpha1.ComponentVersion) bool {
	return Discovered(cv) && meta.FindStatusCondition(cv.Status.Conditions, v1alpha1.TypeClosureResolved) == nil
}
