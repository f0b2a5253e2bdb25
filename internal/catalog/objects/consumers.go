package objects

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/refcount"
)

// Consumer returns the distinct ComponentVersions that a ComponentVersion, Release or
// Target protects from deletion. Other kinds use none.
func Consumer(obj client.Object) refcount.Object {
	consumer := refcount.Object{Consumer: refcount.Consumer{Ref: Ref(obj)}, Deleting: obj.GetDeletionTimestamp() != nil}
	var references []v1alpha1.ObjectReference
	switch o := obj.(type) {
	case *v1alpha1.ComponentVersion:
		consumer.Kind = catalog.ComponentVersion
		references = lockedVersions(o)
	case *v1alpha1.Release:
		consumer.Kind = catalog.Release
		references = []v1alpha1.ObjectReference{o.Spec.ComponentVersionRef}
	case *v1alpha1.Target:
		consumer.Kind = catalog.Target
		references = plannedVersions(o)
	}
	for _, reference := range references {
		consumer.Uses = append(consumer.Uses, Resolve(reference, obj.GetNamespace()))
	}
	slices.SortFunc(consumer.Uses, catalog.Ref.Compare)
	consumer.Uses = slices.Compact(consumer.Uses)
	return consumer
}

func lockedVersions(cv *v1alpha1.ComponentVersion) []v1alpha1.ObjectReference {
	var references []v1alpha1.ObjectReference
	if cv.Spec.Lock != nil {
		for _, e := range cv.Spec.Lock.Entries {
			references = append(references, e.ComponentVersionRef)
		}
	}
	for _, d := range cv.Spec.Dependencies {
		if d.ComponentVersionRef != nil {
			references = append(references, *d.ComponentVersionRef)
		}
	}
	return references
}

func plannedVersions(target *v1alpha1.Target) []v1alpha1.ObjectReference {
	var references []v1alpha1.ObjectReference
	if plan := target.Status.Plan; plan != nil {
		for _, node := range plan.Nodes {
			references = append(references, node.ComponentVersionRef)
		}
	}
	if index := target.Status.Index; index != nil {
		for _, node := range index.Nodes {
			references = append(references, node.ComponentVersionRef)
		}
	}
	return references
}

// EachConsumer visits the ComponentVersions, then the Releases, then the Targets that
// match the options. The visitor must not modify them.
func EachConsumer(ctx context.Context, reader client.Reader, visit func(client.Object), opts ...client.ListOption) error {
	opts = append([]client.ListOption{client.UnsafeDisableDeepCopy}, opts...)
	for _, list := range []client.ObjectList{&v1alpha1.ComponentVersionList{}, &v1alpha1.ReleaseList{}, &v1alpha1.TargetList{}} {
		if err := reader.List(ctx, list, opts...); err != nil {
			return fmt.Errorf("cannot list the consumers of ComponentVersions: %w", err)
		}
		items, err := meta.ExtractList(list)
		if err != nil {
			return err
		}
		for _, item := range items {
			if obj, ok := item.(client.Object); ok {
				visit(obj)
			}
		}
	}
	return nil
}

// Consumers returns the consumers of every ComponentVersion in use, in all namespaces.
func Consumers(ctx context.Context, reader client.Reader) (map[catalog.Ref]refcount.Consumers, error) {
	var objects []refcount.Object
	if err := EachConsumer(ctx, reader, func(obj client.Object) { objects = append(objects, Consumer(obj)) }); err != nil {
		return nil, err
	}
	return refcount.Count(objects), nil
}
