package registry

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/api/equality"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/discovery"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
	"github.com/provider-finops/provider-finops/internal/kube"
)

const (
	parallelWrites = 16
	maxAttempts    = 5
	cacheTimeout   = 10 * time.Second

	reasonContentChanged = "ContentChanged"
)

// A writer stores the result of one scan as Components and ComponentVersions.
type writer struct {
	*pass

	// wasRemoved has the versions that belonged to the Registry before the scan.
	wasRemoved map[entry.ID]bool
	// replaces is the name of a Registry whose objects may be taken over.
	replaces string
	writes   *kube.WriteTracker

	mu     sync.Mutex
	result outcome
}

func (p *pass) newWriter() *writer {
	return &writer{pass: p, wasRemoved: map[entry.ID]bool{}, writes: kube.NewWriteTracker(p.client).KeepAll()}
}

func (w *writer) key(name string) client.ObjectKey {
	return client.ObjectKey{Namespace: w.registry.Namespace, Name: name}
}

// write stores the changed versions, dependencies first, and then the removals. A failed
// write is recorded as a problem and does not stop the others.
func (w *writer) write(ctx context.Context) {
	components := map[string]func() error{}
	for _, e := range w.result.Changed {
		components[e.Component] = sync.OnceValue(func() error { return w.writeComponent(ctx, e) })
	}
	for _, level := range levels(w.result.Changed) {
		var group errgroup.Group
		group.SetLimit(parallelWrites)
		for _, e := range level {
			group.Go(func() error {
				if err := components[e.Component](); err != nil {
					w.report(e.ID, err)
					return nil
				}
				w.report(e.ID, w.writeVersion(ctx, e))
				return nil
			})
		}
		_ = group.Wait() // Errors are reported above.
	}
	w.writeAvailability(ctx)
	w.awaitCache(ctx)
	w.reportConflicts(ctx)
}

// reportConflicts reports the versions that another Registry provides with other content.
func (w *writer) reportConflicts(ctx context.Context) {
	for _, record := range w.result.Records {
		if _, duplicate := w.state.duplicate(record.ID); !duplicate {
			continue
		}
		cv := &v1alpha1.ComponentVersion{}
		err := w.retry(func(reader client.Reader) error { return reader.Get(ctx, w.key(record.ObjectName()), cv) })
		if err == nil && cv.Spec.ManifestDigest != record.ManifestDigest && objects.Discovered(cv) && w.ownedByOther(ctx, cv.Spec.RegistryRef) {
			w.report(record.ID, discovery.Conflict("Registry "+cv.Spec.RegistryRef.Name, cv.Spec.ManifestDigest, "Registry "+w.registry.Name, record.ManifestDigest))
		}
	}
}

// levels splits entries that are in dependency order into groups that can be written in parallel.
func levels(entries []*entry.Entry) (groups [][]*entry.Entry) {
	above := map[entry.ID]int{} // The lowest group for a version's dependents.
	for _, e := range entries {
		level := 0
		for _, d := range e.Dependencies {
			level = max(level, above[entry.ID{Component: d.Component, Version: d.ReferencedVersion}])
		}
		if level == len(groups) {
			groups = append(groups, nil)
		}
		groups[level] = append(groups[level], e)
		above[e.ID] = level + 1
	}
	return groups
}

func (w *writer) writeComponent(ctx context.Context, e *entry.Entry) error {
	key := w.key(entry.ComponentObjectName(e.Component))
	spec := w.componentSpec(e)
	return w.retry(func(reader client.Reader) error {
		component := &v1alpha1.Component{}
		switch err := reader.Get(ctx, key, component); {
		case kerrors.IsNotFound(err):
			component.ObjectMeta = newMeta(key, v1alpha1.FinalizerComponentRef)
			component.Spec = spec
			return w.track(ctx, component, w.client.Create(ctx, component))
		case err != nil:
			return err
		case component.Spec.ComponentName != e.Component:
			return problem.New(v1alpha1.ReasonNameCollision, "Component %s has spec.componentName %q; delete it or rename the component", key.Name, component.Spec.ComponentName)
		case !objects.Discovered(component) || w.ownedByOther(ctx, component.Spec.RegistryRef) || equality.Semantic.DeepEqual(component.Spec, spec):
			return nil
		}
		component.Spec = spec
		return w.track(ctx, component, w.client.Update(ctx, component))
	})
}

func (w *writer) writeVersion(ctx context.Context, e *entry.Entry) error {
	key := w.key(e.ObjectName())
	return w.retry(func(reader client.Reader) error {
		cv := &v1alpha1.ComponentVersion{}
		switch err := reader.Get(ctx, key, cv); {
		case kerrors.IsNotFound(err):
			cv.ObjectMeta = newMeta(key, v1alpha1.FinalizerComponentVersion)
			if err := w.merge(cv, e); err != nil {
				return err
			}
			return w.track(ctx, cv, w.client.Create(ctx, cv))
		case err != nil:
			return err
		case cv.Spec.Tag != e.Version || cv.Spec.ComponentRef.Name != entry.ComponentObjectName(e.Component):
			return problem.New(v1alpha1.ReasonNameCollision, "ComponentVersion %s is version %s of %s; delete it or publish another version", key.Name, cv.Spec.Tag, cv.Spec.ComponentRef.Name)
		case !objects.Discovered(cv):
			if equality.Semantic.DeepEqual(descriptorFields(cv.Spec), specOf(e)) {
				return nil
			}
			return problem.New(v1alpha1.ReasonHandOwned, "ComponentVersion %s differs from the registry; annotate it with %s=%s to have it updated", key.Name, v1alpha1.AnnotationOrigin, v1alpha1.OriginDiscovery)
		case !removed(cv) && w.ownedByOther(ctx, cv.Spec.RegistryRef):
			w.state.setDuplicate(discovery.Record{ID: e.ID, SubPath: e.SubPath, ManifestDigest: e.ManifestDigest, Dependencies: e.Dependencies, Warnings: e.Warnings})
			return nil
		}
		return w.updateVersion(ctx, cv, e)
	})
}

func (w *writer) updateVersion(ctx context.Context, cv *v1alpha1.ComponentVersion, e *entry.Entry) error {
	before := cv.DeepCopy()
	if err := w.merge(cv, e); err != nil {
		return err
	}
	if !equality.Semantic.DeepEqual(before, cv) {
		if err := w.track(ctx, cv, w.client.Update(ctx, cv)); err != nil {
			return err
		}
	}
	message := ""
	if old := before.Spec.ManifestDigest; old != "" && old != e.ManifestDigest {
		message = fmt.Sprintf("the content of this version changed from %s to %s", old, e.ManifestDigest)
		w.events.Event(cv, event.Warning(reasonContentChanged, errors.New(message)))
	} else if !removed(cv) {
		return nil
	}
	return w.setAvailable(ctx, e.ID, v1alpha1.True(v1alpha1.TypeSourceAvailable, v1alpha1.ReasonPresent, message))
}

// newMeta includes the finalizer, which cannot be added once a deletion has begun.
func newMeta(key client.ObjectKey, finalizer string) metav1.ObjectMeta {
	return metav1.ObjectMeta{
		Namespace: key.Namespace, Name: key.Name, Finalizers: []string{finalizer},
		Annotations: map[string]string{v1alpha1.AnnotationOrigin: v1alpha1.OriginDiscovery},
	}
}

// ownedByOther reports whether an object must be left to the Registry that ref names.
func (w *writer) ownedByOther(ctx context.Context, ref *v1alpha1.ObjectReference) bool {
	if ref == nil || ref.Name == w.registry.Name || ref.Name == w.replaces {
		return false
	}
	return !kerrors.IsNotFound(w.client.Get(ctx, w.key(ref.Name), &v1alpha1.Registry{}, client.UnsafeDisableDeepCopy))
}

// retry runs a read-modify-write from the cache, and from the API server if that was stale.
func (w *writer) retry(change func(client.Reader) error) error {
	err := change(w.client)
	for attempt := 1; attempt < maxAttempts && (kerrors.IsConflict(err) || kerrors.IsAlreadyExists(err) || kerrors.IsNotFound(err)); attempt++ {
		err = change(w.live)
	}
	return err
}

func (w *writer) report(id entry.ID, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if err != nil {
		w.result.fail(id, apiProblem(err))
	}
}

// track records a successful write for awaitCache, and returns err.
func (w *writer) track(ctx context.Context, object client.Object, err error) error {
	if err != nil {
		return err
	}
	w.writes.Record(ctx, object)
	return nil
}

// awaitCache waits until the cache has the writes, because the next scan and dependency
// resolution read from it.
func (w *writer) awaitCache(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, cacheTimeout)
	defer cancel()
	w.writes.Wait(ctx)
}
