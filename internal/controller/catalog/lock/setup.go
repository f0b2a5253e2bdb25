package lock

import (
	"cmp"
	"context"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	kwait "k8s.io/apimachinery/pkg/util/wait"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/changes"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/options"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/grant"
	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
)

const (
	controllerName = "solar/lock"

	// settleCheckInterval is how often the in-memory record of changes is checked.
	settleCheckInterval = 50 * time.Millisecond
)

// Setup adds the controller to a manager that has the indexes of package objects.
func Setup(mgr ctrl.Manager, o options.Options) error {
	r := NewReconciler(mgr.GetClient(), mgr.GetAPIReader(), reconciler.Recorder(mgr, controllerName), o)
	if err := registerMetrics(mgr.GetClient()); err != nil {
		return err
	}
	return ctrl.NewControllerManagedBy(mgr).
		Named(controllerName).
		WithOptions(o.ForControllerRuntime()).
		Watches(&v1alpha1.ComponentVersion{}, changes.Handler(r.versionChanged)).
		Watches(&v1alpha1.Component{}, changes.Handler(r.componentChanged)).
		Watches(&v1alpha1.ReferenceGrant{}, changes.Handler(r.grantChanged)).
		WatchesMetadata(&corev1.Namespace{}, changes.Handler(r.namespaceChanged)).
		WatchesRawSource(source.Func(func(ctx context.Context, q changes.Queue) error {
			go kwait.UntilWithContext(ctx, func(ctx context.Context) { r.enqueueSettled(ctx, q) }, settleCheckInterval)
			return nil
		})).
		Complete(r)
}

// enqueueSettled enqueues the versions affected by each burst of changes that has ended.
func (r *Reconciler) enqueueSettled(ctx context.Context, q changes.Queue) {
	for namespace, d := range r.deliveries.takeSettled() {
		current, err := r.snapshots.get(ctx, r.client, r.opts.PublicCatalogs)
		if err != nil {
			r.opts.Logger.Info("Cannot read the catalog; retrying", "error", err)
			r.deliveries.record(namespace, snapshot.AfterSettling, d.components.UnsortedList()...)
			r.deliveries.record(namespace, snapshot.AfterSettling)
			continue
		}
		for root := range current.affected(namespace, d) {
			r.deliveries.startWaiting(root, d.first)
			q.Add(changes.Request(root))
		}
	}
}

func (r *Reconciler) catalogChanged(namespace string, urgency snapshot.Urgency, components ...string) {
	r.snapshots.invalidate()
	r.deliveries.record(namespace, urgency, components...)
}

func (r *Reconciler) versionChanged(ctx context.Context, before, after *v1alpha1.ComponentVersion, q changes.Queue) {
	ref := objects.Ref(cmp.Or(after, before))
	urgency := snapshot.Classify(catalogVersion(before), catalogVersion(after))
	if urgency != snapshot.Never {
		r.catalogChanged(ref.Namespace, snapshot.AfterSettling, cmp.Or(after, before).Spec.ComponentRef.Name)
	}
	q.Add(changes.Request(ref))
	if urgency != snapshot.Immediately {
		return
	}
	// Only the roots that have locked the lost version skip the wait; see lostDependency.
	var roots v1alpha1.ComponentVersionList
	if err := r.client.List(ctx, &roots, client.MatchingFields{objects.IndexVersion: ref.String()}, client.UnsafeDisableDeepCopy); err != nil {
		r.catalogChanged(ref.Namespace, snapshot.Immediately)
		return
	}
	for i := range roots.Items {
		q.Add(changes.Request(objects.Ref(&roots.Items[i])))
	}
}

func catalogVersion(cv *v1alpha1.ComponentVersion) *snapshot.ComponentVersion {
	if cv == nil {
		return nil
	}
	return new(objects.Keys{}.Version(cv))
}

func (r *Reconciler) componentChanged(_ context.Context, before, after *v1alpha1.Component, _ changes.Queue) {
	if before == nil || after == nil || before.Spec.ComponentName != after.Spec.ComponentName {
		c := cmp.Or(after, before)
		r.catalogChanged(c.Namespace, snapshot.AfterSettling, c.Name, cmp.Or(c.Spec.ComponentName, c.Name))
	}
}

func (r *Reconciler) grantChanged(_ context.Context, before, after *v1alpha1.ReferenceGrant, _ changes.Queue) {
	was := r.grantees(before)
	is := r.grantees(after)
	for namespace := range is.Difference(was) {
		r.catalogChanged(namespace, snapshot.AfterSettling)
	}
	for namespace := range was.Difference(is) {
		r.catalogChanged(namespace, snapshot.Immediately)
	}
}

// grantees returns the namespaces that g lets resolve against a public catalog.
func (r *Reconciler) grantees(g *v1alpha1.ReferenceGrant) sets.Set[string] {
	namespaces := sets.New[string]()
	if g == nil || !slices.Contains(r.opts.PublicCatalogs, g.Namespace) {
		return namespaces
	}
	grants := objects.Grants([]v1alpha1.ReferenceGrant{*g})
	for _, namespace := range grant.Grantees(catalog.ComponentVersion, grants...) {
		if grant.Allowed(grants, grant.Reference{
			FromKind: catalog.ComponentVersion, FromNamespace: namespace, ToKind: catalog.ComponentVersion, ToNamespace: g.Namespace,
		}) {
			namespaces.Insert(namespace)
		}
	}
	return namespaces
}

// namespaceChanged reacts to each new value of the resolve-now annotation. Removing
// the annotation instead would require write access to Namespaces.
func (r *Reconciler) namespaceChanged(_ context.Context, before, after *metav1.PartialObjectMetadata, _ changes.Queue) {
	if before == nil || after == nil {
		return
	}
	old, had := before.Annotations[v1alpha1.AnnotationResolveNow]
	if value, has := after.Annotations[v1alpha1.AnnotationResolveNow]; has && (!had || value != old) {
		r.deliveries.record(after.Name, snapshot.Immediately)
	}
}
