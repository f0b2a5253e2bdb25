package refcount

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	xpevent "github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/changes"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
)

// reconcileRegistry keeps a Registry while a Target or RegistryBinding names it. A Target
// needs it until the end, to remove its artifacts.
func (r *Reconciler) reconcileRegistry(ctx context.Context, req reconcile.Request) (time.Duration, error) {
	registry := &v1alpha1.Registry{}
	if err := r.client.Get(ctx, req.NamespacedName, registry); err != nil {
		return 0, err
	}
	ref := objects.Ref(registry)
	deleting := registry.DeletionTimestamp != nil
	used, err := registryInUse(ctx, r.client, ref, client.MatchingFields{objects.IndexRegistry: ref.String()})
	if err != nil {
		return 0, err
	}
	var requeue time.Duration
	if deleting && !used && controllerutil.ContainsFinalizer(registry, v1alpha1.FinalizerRegistryRef) {
		requeue = recountInterval
		err := r.inAllNamespaces(func(namespace client.InNamespace) error {
			found, err := registryInUse(ctx, r.live, ref, namespace)
			used = used || found
			return err
		})
		if err != nil {
			return 0, err
		}
	}
	if deleting && used {
		r.recorder.Event(registry, xpevent.Warning(v1alpha1.ReasonDeletionBlocked, errors.New("referenced by a Target or RegistryBinding")))
	}
	return requeue, changes.SetFinalizers(ctx, r.client, registry, map[string]bool{v1alpha1.FinalizerRegistryRef: used})
}

func registryInUse(ctx context.Context, reader client.Reader, ref catalog.Ref, filter client.ListOption) (bool, error) {
	for _, list := range []client.ObjectList{&v1alpha1.RegistryBindingList{}, &v1alpha1.TargetList{}} {
		if err := reader.List(ctx, list, filter, client.UnsafeDisableDeepCopy); err != nil {
			return false, fmt.Errorf("cannot list the users of the Registry: %w", err)
		}
		items, err := meta.ExtractList(list)
		if err != nil {
			return false, err
		}
		if slices.ContainsFunc(items, func(obj runtime.Object) bool { return registryOf(obj) == ref }) {
			return true, nil
		}
	}
	return false, nil
}

func registryOf(obj runtime.Object) catalog.Ref {
	switch o := obj.(type) {
	case *v1alpha1.Target:
		return objects.Resolve(o.Spec.RenderRegistryRef, o.Namespace)
	case *v1alpha1.RegistryBinding:
		return catalog.Ref{Namespace: o.Namespace, Name: o.Spec.RegistryRef.Name}
	default:
		return catalog.Ref{}
	}
}

// enqueueRegistry enqueues the Registries that an object has begun or ceased to name.
func enqueueRegistry(_ context.Context, before, after client.Object, q changes.Queue) {
	was := registryOf(before)
	is := registryOf(after)
	for _, ref := range []catalog.Ref{was, is} {
		if was != is && ref != (catalog.Ref{}) {
			q.Add(changes.Request(ref))
		}
	}
}
