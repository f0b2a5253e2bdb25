package rollout

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
)

// A boundary holds the Registries of a Target.
type boundary struct {
	// render receives the rendered artifacts. It is nil if it is missing or not granted.
	render *v1alpha1.Registry
	// pull are those that the cluster may pull from, in order of preference.
	pull []*v1alpha1.Registry
}

func boundRegistries(ctx context.Context, reader client.Reader, target *v1alpha1.Target) (boundary, error) {
	var b boundary
	for _, value := range []string{objects.Ref(target).String(), objects.AnyTarget} {
		var bindings v1alpha1.RegistryBindingList
		if err := ListBy(ctx, reader, &bindings, objects.IndexTarget, value); err != nil {
			return b, err
		}
		for i := range bindings.Items {
			registry, err := boundBy(ctx, reader, &bindings.Items[i], target)
			if err != nil {
				return b, err
			}
			if registry != nil {
				b.pull = append(b.pull, registry)
			}
		}
	}
	slices.SortFunc(b.pull, byName)

	ref := objects.Resolve(target.Spec.RenderRegistryRef, target.Namespace)
	granted, err := Granted(ctx, reader, catalog.Target, target.Namespace, "Registry", ref.Namespace)
	if !granted {
		return b, err
	}
	if b.render, err = Find[v1alpha1.Registry](ctx, reader, ref); b.render != nil {
		b.pull = append(b.pull, b.render)
	}
	return b, err
}

// boundBy returns the Registry that a binding gives to target, or nil.
func boundBy(ctx context.Context, reader client.Reader, binding *v1alpha1.RegistryBinding, target *v1alpha1.Target) (*v1alpha1.Registry, error) {
	granted, err := Granted(ctx, reader, "RegistryBinding", binding.Namespace, catalog.Target, target.Namespace)
	if !granted || binding.Spec.TargetRef == nil && !Matches(binding.Spec.TargetSelector, target) {
		return nil, err
	}
	return Find[v1alpha1.Registry](ctx, reader, catalog.Ref{Namespace: binding.Namespace, Name: binding.Spec.RegistryRef.Name})
}

// sourceRegistries returns the Registries from which the local blobs of cv may be read:
// those of its namespace, with the one in spec.registryRef first.
func sourceRegistries(ctx context.Context, reader client.Reader, cv *v1alpha1.ComponentVersion) ([]*v1alpha1.Registry, error) {
	var list v1alpha1.RegistryList
	if err := reader.List(ctx, &list, client.InNamespace(cv.Namespace), client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("cannot list Registries: %w", err)
	}
	var named, others []*v1alpha1.Registry
	for i := range list.Items {
		if registry := &list.Items[i]; cv.Spec.RegistryRef != nil && cv.Spec.RegistryRef.Name == registry.Name {
			named = append(named, registry)
		} else {
			others = append(others, registry)
		}
	}
	slices.SortFunc(others, byName)
	return append(named, others...), nil
}

func byName(a, b *v1alpha1.Registry) int { return objects.Ref(a).Compare(objects.Ref(b)) }

// serving returns the first Registry with that host name, else with that alias, else nil.
func serving(candidates []*v1alpha1.Registry, host string) *v1alpha1.Registry {
	same := func(other string) bool { return strings.EqualFold(host, other) }
	var aliased *v1alpha1.Registry
	for _, r := range candidates {
		if same(r.Spec.Hostname) {
			return r
		}
		if aliased == nil && slices.ContainsFunc(r.Spec.Aliases, same) {
			aliased = r
		}
	}
	return aliased
}
