package registry

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/discovery"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/kube"
)

// writeAvailability marks the versions that have left the registry or returned to it.
// It deletes nothing: other components may still depend on a removed version.
func (w *writer) writeAvailability(ctx context.Context) {
	changed := map[entry.ID]bool{}
	for _, e := range w.result.Changed {
		changed[e.ID] = true
	}
	for _, record := range w.result.Records {
		wasRemoved, owned := w.wasRemoved[record.ID]
		delete(w.state.missed, record.ID)
		if owned && record.Misses > 0 && !wasRemoved {
			w.state.missed[record.ID] = true
		}
		switch {
		case changed[record.ID]: // Available only if its new content was written.
		case !owned:
			w.state.setDuplicate(record)
		case wasRemoved && !record.Removed():
			w.report(record.ID, w.setAvailable(ctx, record.ID, v1alpha1.True(v1alpha1.TypeSourceAvailable, v1alpha1.ReasonPresent, "")))
		case !wasRemoved && record.Removed() && w.result.Complete:
			w.report(record.ID, w.remove(ctx, record.ID))
		}
	}
}

// remove moves a version to another Registry that has it, or else marks it as removed.
func (w *writer) remove(ctx context.Context, id entry.ID) error {
	var others v1alpha1.RegistryList
	if err := w.client.List(ctx, &others, client.InNamespace(w.registry.Namespace)); err != nil {
		return err
	}
	slices.SortFunc(others.Items, func(a, b v1alpha1.Registry) int { return cmp.Compare(a.Name, b.Name) })
	for _, other := range others.Items {
		if other.Name == w.registry.Name || !active(&other) {
			continue
		}
		successor := w.newPass(&other).newWriter()
		successor.replaces = w.registry.Name
		if e := successor.readDuplicate(ctx, id); e != nil {
			err := cmp.Or(successor.writeComponent(ctx, e), successor.writeVersion(ctx, e))
			successor.awaitCache(ctx)
			return err
		}
	}
	message := fmt.Sprintf("%s is no longer in Registry %s; push it again to restore it", id, w.registry.Name)
	return w.setAvailable(ctx, id, v1alpha1.False(v1alpha1.TypeSourceAvailable, v1alpha1.ReasonRemovedFromRegistry, message))
}

func active(registry *v1alpha1.Registry) bool {
	return !registry.Spec.Suspend && registry.DeletionTimestamp == nil
}

// readDuplicate reads a version that this Registry found after another one did. It
// returns nil on failure; this Registry's next scan then takes the version over.
func (p *pass) readDuplicate(ctx context.Context, id entry.ID) *entry.Entry {
	record, ok := p.state.duplicate(id)
	if !ok {
		return nil
	}
	remote, err := p.options.Registries.Client(ctx, p.registry)
	if err != nil {
		return nil
	}
	e, err := discovery.Read(ctx, remote, p.scanOptions, record)
	if err != nil || e.ID != id {
		return nil
	}
	return e
}

// setAvailable sets the SourceAvailable condition if the version still belongs to this Registry.
func (w *writer) setAvailable(ctx context.Context, id entry.ID, condition metav1.Condition) error {
	return client.IgnoreNotFound(kube.RetryOnConflict(func() error {
		cv := &v1alpha1.ComponentVersion{}
		if err := w.live.Get(ctx, w.key(id.ObjectName()), cv); err != nil {
			return err
		}
		if !objects.Discovered(cv) || w.ownedByOther(ctx, cv.Spec.RegistryRef) {
			return nil
		}
		cv.Report(condition)
		if err := w.track(ctx, cv, w.client.Status().Update(ctx, cv)); err != nil {
			return err
		}
		if removed(cv) {
			w.events.Event(cv, event.Warning(v1alpha1.ReasonRemovedFromRegistry, errors.New(condition.Message)))
		}
		return nil
	}))
}
