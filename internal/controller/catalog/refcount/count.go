package refcount

import (
	"context"
	"fmt"
	"maps"
	"slices"

	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/refcount"
)

// countCached returns the consumers of a version according to the cache. A dependent that
// is being deleted counts only while it has consumers itself, so those are followed too.
//
// dependentsFirst is true if such a dependent should be removed before the version. It is
// false on a cycle, where each member would wait for the others.
func (r *Reconciler) countCached(ctx context.Context, ref catalog.Ref) (consumers refcount.Consumers, dependentsFirst bool, err error) {
	found := map[refcount.Consumer]refcount.Object{}
	for queue := []catalog.Ref{ref}; len(queue) > 0; queue = queue[1:] {
		err := objects.EachConsumer(ctx, r.client, func(obj client.Object) {
			o := objects.Consumer(obj)
			if _, seen := found[o.Consumer]; !seen && o.Kind == catalog.ComponentVersion && o.Deleting {
				queue = append(queue, o.Ref)
				dependentsFirst = dependentsFirst || (queue[0] == ref && controllerutil.ContainsFinalizer(obj, v1alpha1.FinalizerComponentVersion))
			}
			o.Uses = found[o.Consumer].Uses // Its other uses are irrelevant here.
			o.Uses = append(o.Uses, queue[0])
			found[o.Consumer] = o
		}, client.MatchingFields{objects.IndexVersion: queue[0].String()})
		if err != nil {
			return nil, false, err
		}
	}
	_, cyclic := found[refcount.Consumer{Kind: catalog.ComponentVersion, Ref: ref}]
	return refcount.Count(slices.Collect(maps.Values(found)))[ref], dependentsFirst && !cyclic, nil
}

// countLive returns the consumers of cv according to the API server.
//
// A count is valid for every version whose deletion began before it, because no later
// lock or plan can commit to such a version. Deleting a whole namespace therefore takes
// a few list requests rather than three per object.
func (r *Reconciler) countLive(ctx context.Context, cv *v1alpha1.ComponentVersion) (refcount.Consumers, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.unused.Has(cv.UID) {
		return nil, nil
	}
	var cached v1alpha1.ComponentVersionList
	if err := r.client.List(ctx, &cached, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("cannot list ComponentVersions: %w", err)
	}
	var items []refcount.Object
	if err := r.inAllNamespaces(func(namespace client.InNamespace) error {
		return objects.EachConsumer(ctx, r.live, func(obj client.Object) { items = append(items, objects.Consumer(obj)) }, namespace)
	}); err != nil {
		return nil, err
	}
	counts := refcount.Count(items)
	r.unused = sets.New[types.UID]()
	for i := range cached.Items {
		if v := &cached.Items[i]; v.DeletionTimestamp != nil && len(counts[objects.Ref(v)]) == 0 {
			r.unused.Insert(v.UID)
		}
	}
	return counts[objects.Ref(cv)], nil
}

// inAllNamespaces calls list for the whole cluster. If that is forbidden and the manager
// is restricted to some namespaces, it calls list for each of those.
func (r *Reconciler) inAllNamespaces(list func(client.InNamespace) error) error {
	if err := list(metav1.NamespaceAll); !kerrors.IsForbidden(err) || len(r.opts.Namespaces) == 0 {
		return err
	}
	for _, namespace := range r.opts.Namespaces {
		if err := list(client.InNamespace(namespace)); err != nil {
			return err
		}
	}
	return nil
}
