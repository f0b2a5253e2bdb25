package objects

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
)

// Keys maps Component objects to their keys. A key is the name by which dependencies
// are matched: spec.componentName or, without it, the name of the object.
type Keys map[catalog.Ref]string

// NewKeys returns the keys of components.
func NewKeys(components []v1alpha1.Component) Keys {
	keys := make(Keys, len(components))
	for i := range components {
		c := &components[i]
		keys[Ref(c)] = cmp.Or(c.Spec.ComponentName, c.Name)
	}
	return keys
}

// LoadKeys reads the Components of the given namespaces, or of all if there are none.
func LoadKeys(ctx context.Context, reader client.Reader, namespaces ...string) (Keys, error) {
	keys := Keys{}
	for _, namespace := range distinctOrAll(namespaces) {
		var list v1alpha1.ComponentList
		if err := reader.List(ctx, &list, client.InNamespace(namespace), client.UnsafeDisableDeepCopy); err != nil {
			return nil, fmt.Errorf("cannot list Components: %w", err)
		}
		maps.Copy(keys, NewKeys(list.Items))
	}
	return keys, nil
}

func distinctOrAll(namespaces []string) []string {
	if len(namespaces) == 0 || slices.Contains(namespaces, metav1.NamespaceAll) {
		return []string{metav1.NamespaceAll}
	}
	return slices.Compact(slices.Sorted(slices.Values(namespaces)))
}

// OfComponent returns the key of a Component, which need not exist.
func (k Keys) OfComponent(namespace, name string) string {
	return cmp.Or(k[catalog.Ref{Namespace: namespace, Name: name}], name)
}

// Of returns the key of the component of cv.
func (k Keys) Of(cv *v1alpha1.ComponentVersion) string {
	return k.OfComponent(cv.Namespace, cv.Spec.ComponentRef.Name)
}

// OfDependency returns the key of a component that a version in namespace requires.
func (k Keys) OfDependency(namespace string, d v1alpha1.ComponentDependency) string {
	return cmp.Or(d.ComponentName, k.OfComponent(namespace, d.ComponentRef.Name))
}

// Version converts cv. The result shares memory with it.
func (k Keys) Version(cv *v1alpha1.ComponentVersion) snapshot.ComponentVersion {
	locked := make(map[string]string, len(cv.Status.Dependencies))
	for _, d := range cv.Status.Dependencies {
		locked[d.Name] = d.LockedVersion
	}
	dependencies := make([]snapshot.Dependency, 0, len(cv.Spec.Dependencies))
	for _, d := range cv.Spec.Dependencies {
		dependencies = append(dependencies, snapshot.Dependency{
			Name: d.Name, Component: k.OfDependency(cv.Namespace, d), Requirement: d.Version,
			ReferencedVersion: d.ReferencedVersion, ClusterWide: d.ClusterWide, LockedVersion: locked[d.Name],
		})
	}
	return snapshot.ComponentVersion{
		Ref: Ref(cv), Component: k.Of(cv), Tag: cv.Spec.Tag, ManifestDigest: cv.Spec.ManifestDigest,
		Layer: string(cv.Spec.Layer), Dependencies: dependencies,
		Deleting: cv.DeletionTimestamp != nil, SourceRemoved: SourceRemoved(cv),
		Hold: cv.Spec.UpdatePolicy == v1alpha1.UpdatePolicyHold, AllowDowngrade: cv.Annotations[v1alpha1.AnnotationAllowDowngrade],
		Lock: Lock(cv), CommittedDigest: cv.Status.LockDigest,
	}
}

// SourceRemoved reports whether cv has vanished from its registry.
func SourceRemoved(cv *v1alpha1.ComponentVersion) bool {
	return meta.IsStatusConditionFalse(cv.Status.Conditions, v1alpha1.TypeSourceAvailable)
}

// Discovered reports whether discovery, rather than a user, created an object.
func Discovered(obj metav1.Object) bool {
	return obj.GetAnnotations()[v1alpha1.AnnotationOrigin] == v1alpha1.OriginDiscovery
}

// LoadCatalog reads what the versions in a namespace can depend on: that namespace
// and the public ones. An empty namespace means all.
func LoadCatalog(ctx context.Context, reader client.Reader, namespace string, public []string) (*snapshot.Catalog, error) {
	objects, _, err := LoadObjects(ctx, reader, namespace, public)
	if err != nil {
		return nil, err
	}
	return snapshot.New(objects), nil
}

// LoadObjects is like [LoadCatalog] but does not index the objects. They may share
// memory with the reader's cache and must not be modified.
func LoadObjects(ctx context.Context, reader client.Reader, namespace string, public []string) (snapshot.Objects, Keys, error) {
	namespaces := distinctOrAll(append([]string{namespace}, public...))
	keys, err := LoadKeys(ctx, reader, namespaces...)
	if err != nil {
		return snapshot.Objects{}, nil, err
	}
	objects := snapshot.Objects{Public: public}
	for ref, key := range keys {
		objects.Components = append(objects.Components, snapshot.Component{Namespace: ref.Namespace, Key: key})
	}
	for _, namespace := range namespaces {
		var list v1alpha1.ComponentVersionList
		if err := reader.List(ctx, &list, client.InNamespace(namespace), client.UnsafeDisableDeepCopy); err != nil {
			return snapshot.Objects{}, nil, fmt.Errorf("cannot list ComponentVersions: %w", err)
		}
		for i := range list.Items {
			objects.Versions = append(objects.Versions, keys.Version(&list.Items[i]))
		}
		grants, err := loadGrants(ctx, reader, namespace)
		if err != nil {
			return snapshot.Objects{}, nil, err
		}
		objects.Grants = append(objects.Grants, grants...)
	}
	return objects, keys, nil
}

// Undeployed lists the resources of cv that may be meant to be installed, but are not. The
// entrypoint of a hand-written version is a deliberate choice, so only its absence counts.
func Undeployed(cv *v1alpha1.ComponentVersion) string {
	if Discovered(cv) || cv.Spec.Entrypoint != nil && cv.Spec.Entrypoint.ResourceName != "" {
		return cv.Annotations[v1alpha1.AnnotationUndeployed]
	}
	var names []string
	for name, r := range cv.Spec.Resources {
		if r.Type != "" && !entry.IsPassive(r.Type) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return strings.Join(names, ", ")
}
