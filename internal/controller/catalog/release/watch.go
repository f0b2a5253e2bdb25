package release

import (
	"context"
	"errors"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	ctrlevent "sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/catalog/rollout"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
)

// indexDeployed finds the Targets whose plan or index contains a Release.
const indexDeployed = "catalog.deployedRelease"

func deployedReleases(obj client.Object) []string {
	target, ok := obj.(*v1alpha1.Target)
	if !ok {
		return nil
	}
	releases := sets.New[string]()
	if plan := target.Status.Plan; plan != nil {
		for i := range plan.Nodes {
			releases.Insert(plan.Nodes[i].Releases...)
		}
	}
	if index := target.Status.Index; index != nil {
		for _, r := range index.Releases {
			releases.Insert(objects.Resolve(r.Ref, target.Namespace).String())
		}
	}
	return releases.UnsortedList()
}

// versionChanged ignores updates that the gate does not read, such as consumer counts.
func versionChanged(e ctrlevent.UpdateEvent) bool {
	relevant := func(obj client.Object) []any {
		cv, ok := obj.(*v1alpha1.ComponentVersion)
		if !ok {
			return nil
		}
		return []any{
			cv.UID, cv.Generation, cv.Annotations, cv.Status.LockDigest,
			meta.FindStatusCondition(cv.Status.Conditions, v1alpha1.TypeDependenciesResolved),
			meta.FindStatusCondition(cv.Status.Conditions, v1alpha1.TypeClosureResolved),
		}
	}
	return !equality.Semantic.DeepEqual(relevant(e.ObjectOld), relevant(e.ObjectNew))
}

type queue = workqueue.TypedRateLimitingInterface[reconcile.Request]

// A touchFunc requeues a Release and discards its outcome for a Target, or for allTargets.
type touchFunc func(release, target catalog.Ref)

// watch returns the handler for all kinds that a Release depends on.
func (r *Reconciler) watch() handler.EventHandler {
	handle := func(ctx context.Context, q queue, items ...client.Object) {
		touch := func(release, target catalog.Ref) {
			q.AddAfter(reconcile.Request{NamespacedName: objects.Key(release)}, r.invalidate(release, target))
		}
		for _, obj := range items {
			if err := r.affected(ctx, obj, touch); err != nil && ctx.Err() == nil {
				r.options.Logger.Info("Cannot find the Releases that an object affects", "object", objects.Ref(obj), "error", err)
			}
		}
	}
	return handler.Funcs{
		CreateFunc: func(ctx context.Context, e ctrlevent.CreateEvent, q queue) {
			if !e.IsInInitialList { // Every Release is reconciled at startup anyway.
				handle(ctx, q, e.Object)
			}
		},
		UpdateFunc: func(ctx context.Context, e ctrlevent.UpdateEvent, q queue) { handle(ctx, q, e.ObjectOld, e.ObjectNew) },
		DeleteFunc: func(ctx context.Context, e ctrlevent.DeleteEvent, q queue) {
			if _, ok := e.Object.(*v1alpha1.RenderTask); ok {
				r.creating.Delete(objects.Ref(e.Object))
			}
			handle(ctx, q, e.Object)
		},
	}
}

func (r *Reconciler) affected(ctx context.Context, obj client.Object, touch touchFunc) error {
	switch o := obj.(type) {
	case *v1alpha1.ReleaseBinding:
		touch(catalog.Ref{Namespace: o.Namespace, Name: o.Spec.ReleaseRef.Name}, objects.Resolve(o.Spec.TargetRef, o.Namespace))
		return nil
	case *v1alpha1.Profile: // A change of its spec changes the subject's fingerprint.
		touch(catalog.Ref{Namespace: o.Namespace, Name: o.Spec.ReleaseRef.Name}, catalog.Ref{})
		return nil
	case *v1alpha1.Target, *v1alpha1.TargetReport:
		for _, release := range deployedReleases(o) { // Their bindings may be gone.
			touch(rollout.ParseRef(release), objects.Ref(o))
		}
		return r.touchBound(ctx, objects.Ref(o), touch)
	case *v1alpha1.RenderTask:
		target, err := rollout.Find[v1alpha1.Target](ctx, r.client, objects.Resolve(o.Spec.TargetRef, o.Namespace))
		touchConsumers(target, objects.Resolve(o.Spec.ComponentVersionRef, o.Namespace), touch)
		return err
	case *v1alpha1.ComponentVersion:
		var targets v1alpha1.TargetList
		err := rollout.ListBy(ctx, r.client, &targets, objects.IndexVersion, objects.Ref(o).String())
		for i := range targets.Items {
			touchConsumers(&targets.Items[i], objects.Ref(o), touch)
		}
		return errors.Join(err, r.touchReleases(ctx, touch, client.MatchingFields{objects.IndexVersion: objects.Ref(o).String()}))
	case *v1alpha1.RegistryBinding:
		if o.Spec.TargetRef != nil {
			return r.touchBound(ctx, objects.Resolve(*o.Spec.TargetRef, o.Namespace), touch)
		}
	}
	return r.touchReleases(ctx, touch) // Registries, selectors and grants rarely change.
}

func (r *Reconciler) touchReleases(ctx context.Context, touch touchFunc, opts ...client.ListOption) error {
	var releases v1alpha1.ReleaseList
	err := r.client.List(ctx, &releases, append(opts, client.UnsafeDisableDeepCopy)...)
	for i := range releases.Items {
		touch(objects.Ref(&releases.Items[i]), allTargets)
	}
	return err
}

func (r *Reconciler) touchBound(ctx context.Context, target catalog.Ref, touch touchFunc) error {
	var bindings v1alpha1.ReleaseBindingList
	err := rollout.ListBy(ctx, r.client, &bindings, objects.IndexTarget, target.String())
	for _, b := range bindings.Items {
		touch(catalog.Ref{Namespace: b.Namespace, Name: b.Spec.ReleaseRef.Name}, target)
	}
	return err
}

func touchConsumers(target *v1alpha1.Target, version catalog.Ref, touch touchFunc) {
	if target == nil || target.Status.Plan == nil {
		return
	}
	for _, node := range target.Status.Plan.Nodes {
		if objects.Resolve(node.ComponentVersionRef, target.Namespace) == version {
			for _, release := range node.Releases {
				touch(rollout.ParseRef(release), objects.Ref(target))
			}
		}
	}
}
