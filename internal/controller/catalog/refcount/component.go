package refcount

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/changes"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/version"
)

// reconcileComponent summarizes the versions of a Component, keeps it while it has any,
// and deletes a discovered one that has none.
func (r *Reconciler) reconcileComponent(ctx context.Context, req reconcile.Request) (time.Duration, error) {
	c := &v1alpha1.Component{}
	if err := r.client.Get(ctx, req.NamespacedName, c); err != nil {
		return 0, err
	}
	if r.beingDiscovered(c) {
		return batchDelay, nil
	}
	tags, err := listTags(ctx, r.client, c, client.MatchingFields{objects.IndexComponent: req.String()})
	if err != nil {
		return 0, err
	}
	expired, requeue := r.expired(ctx, c)
	if len(tags) == 0 && (expired || c.DeletionTimestamp != nil) {
		if tags, err = r.liveTags(ctx, c); err != nil {
			return 0, err
		}
		if len(tags) == 0 && expired {
			return 0, r.deleteUnchanged(ctx, c)
		}
	}
	err = changes.SetFinalizers(ctx, r.client, c, map[string]bool{v1alpha1.FinalizerComponentRef: len(tags) > 0})
	if err != nil {
		return 0, err
	}
	if c.DeletionTimestamp != nil && len(c.Finalizers) == 0 {
		return 0, nil
	}
	before := c.Status.DeepCopy()
	setComponentStatus(c, tags)
	if equality.Semantic.DeepEqual(before, &c.Status) {
		return requeue, nil
	}
	return requeue, r.client.Status().Update(ctx, c)
}

// expired reports whether a Component without versions is due for deletion, or else when
// to check again. Until a scan confirms that the registry has no version either, the
// Component must stay: it keeps dependents from resolving to a public one of the same name.
func (r *Reconciler) expired(ctx context.Context, c *v1alpha1.Component) (bool, time.Duration) {
	emptySince := falseSince(c.Status.Conditions, v1alpha1.TypeReady)
	if emptySince.IsZero() || c.DeletionTimestamp != nil || !r.mayDelete(c) {
		return false, 0
	}
	if r.opts.Scans.Running(c.Namespace) {
		return false, batchDelay
	}
	if reference := c.Spec.RegistryRef; reference != nil {
		var registry v1alpha1.Registry
		err := r.client.Get(ctx, objects.Key(objects.Resolve(*reference, c.Namespace)), &registry)
		if scanned := registry.Status.LastCompleteScanTime; err == nil && scanned != nil && scanned.After(emptySince) {
			return true, 0
		}
	}
	wait := max(emptySince.Add(r.opts.GCGrace).Sub(r.opts.Clock.Now()), 0)
	return wait == 0, wait
}

func (r *Reconciler) liveTags(ctx context.Context, c *v1alpha1.Component) ([]string, error) {
	tags, err := listTags(ctx, r.live, c, client.MatchingFields{"spec.componentRef.name": c.Name})
	if kerrors.IsBadRequest(err) {
		return listTags(ctx, r.live, c) // Kubernetes 1.30 has no field selectors for custom resources.
	}
	return tags, err
}

func listTags(ctx context.Context, reader client.Reader, c *v1alpha1.Component, opts ...client.ListOption) ([]string, error) {
	var list v1alpha1.ComponentVersionList
	if err := reader.List(ctx, &list, append(opts, client.InNamespace(c.Namespace), client.UnsafeDisableDeepCopy)...); err != nil {
		return nil, fmt.Errorf("cannot list ComponentVersions: %w", err)
	}
	var tags []string
	for i := range list.Items {
		if spec := &list.Items[i].Spec; spec.ComponentRef.Name == c.Name {
			tags = append(tags, spec.Tag)
		}
	}
	return tags, nil
}

func setComponentStatus(c *v1alpha1.Component, tags []string) {
	var releases []version.Version
	for _, tag := range tags {
		if v, err := version.Parse(tag); err == nil && !v.IsPrerelease() {
			releases = append(releases, v)
		}
	}
	c.Status.Versions = int32(len(tags)) //nolint:gosec // A number of objects.
	c.Status.LatestVersion = ""
	if len(releases) > 0 {
		c.Status.LatestVersion = slices.MinFunc(releases, version.BestFirst).String()
	}
	switch {
	case len(tags) == 0:
		c.Report(v1alpha1.False(v1alpha1.TypeReady, v1alpha1.ReasonNoVersions, "no ComponentVersion refers to this Component"))
	case c.DeletionTimestamp != nil:
		c.Report(v1alpha1.False(v1alpha1.TypeReady, v1alpha1.ReasonDeletionBlocked, "delete the ComponentVersions of this Component first"))
	default:
		c.Report(v1alpha1.True(v1alpha1.TypeReady, v1alpha1.ReasonAvailable, ""))
	}
}

// enqueueComponent enqueues the Component of a created or deleted version.
func enqueueComponent(_ context.Context, before, after *v1alpha1.ComponentVersion, q changes.Queue) {
	if before == nil || after == nil {
		cv := cmp.Or(before, after)
		q.Add(changes.Request(catalog.Ref{Namespace: cv.Namespace, Name: cv.Spec.ComponentRef.Name}))
	}
}

// emptyComponents returns the Components that may be waiting for a scan of registry.
func (r *Reconciler) emptyComponents(ctx context.Context, registry client.Object) []reconcile.Request {
	var list v1alpha1.ComponentList
	if err := r.client.List(ctx, &list, client.InNamespace(registry.GetNamespace()), client.UnsafeDisableDeepCopy); err != nil {
		return nil // The resync covers them.
	}
	var requests []reconcile.Request
	for i := range list.Items {
		if c := &list.Items[i]; c.Status.Versions == 0 {
			requests = append(requests, changes.Request(objects.Ref(c)))
		}
	}
	return requests
}
