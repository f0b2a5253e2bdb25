package objects

import (
	"context"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
)

// Field indexes of the manager's cache. Except for IndexHost and IndexAwaitingLock, a value
// is the namespace/name of the referenced object.
const (
	// IndexComponent finds the ComponentVersions of a Component.
	IndexComponent = "catalog.component"
	// IndexVersion finds the ComponentVersions, Releases, Targets and RenderTasks that
	// use a ComponentVersion.
	IndexVersion = "catalog.version"
	// IndexTarget finds the ReleaseBindings, RegistryBindings and RenderTasks that name
	// a Target. RegistryBindings with a selector have the value [AnyTarget].
	IndexTarget = "catalog.target"
	// IndexRelease finds the ReleaseBindings and Profiles of a Release.
	IndexRelease = "catalog.release"
	// IndexRegistry finds the ComponentVersions, Targets and RegistryBindings that name
	// a Registry.
	IndexRegistry = "catalog.registry"
	// IndexHost finds Registries by hostname or alias.
	IndexHost = "catalog.host"
	// IndexAwaitingLock finds the ComponentVersions that are [AwaitingLock] by namespace.
	IndexAwaitingLock = "catalog.awaitingLock"
)

// AnyTarget is the value of [IndexTarget] for a RegistryBinding with a selector.
const AnyTarget = "*"

// An Index is a field index on one kind.
type Index struct {
	Object client.Object
	Field  string
	Values client.IndexerFunc
}

// AddIndexes registers all indexes. Call it once per manager.
func AddIndexes(ctx context.Context, indexer client.FieldIndexer) error {
	for _, i := range Indexes() {
		if err := indexer.IndexField(ctx, i.Object, i.Field, i.Values); err != nil {
			return fmt.Errorf("cannot index %T by %s: %w", i.Object, i.Field, err)
		}
	}
	return nil
}

// Indexes returns the field indexes that the catalog controllers need.
func Indexes() []Index {
	return []Index{
		{&v1alpha1.ComponentVersion{}, IndexVersion, usedVersions},
		{&v1alpha1.Release{}, IndexVersion, usedVersions},
		{&v1alpha1.Target{}, IndexVersion, usedVersions},
		newIndex(IndexVersion, func(t *v1alpha1.RenderTask) []string { return referenceValue(t, &t.Spec.ComponentVersionRef) }),
		newIndex(IndexComponent, func(cv *v1alpha1.ComponentVersion) []string { return localValue(cv, cv.Spec.ComponentRef) }),
		newIndex(IndexAwaitingLock, func(cv *v1alpha1.ComponentVersion) []string {
			if !AwaitingLock(cv) {
				return nil
			}
			return []string{cv.Namespace}
		}),
		newIndex(IndexTarget, func(b *v1alpha1.ReleaseBinding) []string { return referenceValue(b, &b.Spec.TargetRef) }),
		newIndex(IndexTarget, func(t *v1alpha1.RenderTask) []string { return referenceValue(t, &t.Spec.TargetRef) }),
		newIndex(IndexTarget, func(b *v1alpha1.RegistryBinding) []string {
			if b.Spec.TargetRef == nil {
				return []string{AnyTarget}
			}
			return referenceValue(b, b.Spec.TargetRef)
		}),
		newIndex(IndexRelease, func(b *v1alpha1.ReleaseBinding) []string { return localValue(b, b.Spec.ReleaseRef) }),
		newIndex(IndexRelease, func(p *v1alpha1.Profile) []string { return localValue(p, p.Spec.ReleaseRef) }),
		newIndex(IndexRegistry, func(cv *v1alpha1.ComponentVersion) []string { return referenceValue(cv, cv.Spec.RegistryRef) }),
		newIndex(IndexRegistry, func(t *v1alpha1.Target) []string { return referenceValue(t, &t.Spec.RenderRegistryRef) }),
		newIndex(IndexRegistry, func(b *v1alpha1.RegistryBinding) []string { return localValue(b, b.Spec.RegistryRef) }),
		newIndex(IndexHost, func(r *v1alpha1.Registry) []string { return append([]string{r.Spec.Hostname}, r.Spec.Aliases...) }),
	}
}

type objectPointer[T any] interface {
	*T
	client.Object
}

func newIndex[T any, P objectPointer[T]](field string, values func(P) []string) Index {
	return Index{Object: P(new(T)), Field: field, Values: func(obj client.Object) []string {
		if typed, ok := obj.(P); ok {
			return values(typed)
		}
		return nil
	}}
}

func usedVersions(obj client.Object) []string {
	uses := Consumer(obj).Uses
	values := make([]string, 0, len(uses))
	for _, ref := range uses {
		values = append(values, ref.String())
	}
	return values
}

func referenceValue(from client.Object, reference *v1alpha1.ObjectReference) []string {
	if reference == nil {
		return nil
	}
	return []string{Resolve(*reference, from.GetNamespace()).String()}
}

func localValue(from client.Object, reference v1alpha1.LocalObjectReference) []string {
	return referenceValue(from, &v1alpha1.ObjectReference{Name: reference.Name})
}
