// Package profile reconciles Profiles. It keeps one ReleaseBinding per selected Target and
// records which waves may be updated; the Target controller reads that with rollout.Held.
package profile

import (
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	ctrlevent "sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/catalog/rollout"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/options"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
)

const name = "solar-profile"

// Setup adds the Profile controller to the manager.
func Setup(mgr ctrl.Manager, o options.Options) error {
	r := &Reconciler{
		client: mgr.GetClient(), clock: o.Clock, log: o.Logger,
		statuses: reconciler.NewStatusWriter(mgr.GetClient()), events: reconciler.Recorder(mgr, name),
	}
	if err := mgr.GetFieldIndexer().IndexField(context.Background(), &v1alpha1.ReleaseBinding{}, indexProfile, owningProfile); err != nil {
		return fmt.Errorf("cannot index ReleaseBindings by Profile: %w", err)
	}
	events := handler.Funcs{
		CreateFunc: func(ctx context.Context, e ctrlevent.CreateEvent, q queue) {
			if !e.IsInInitialList { // Every Profile is reconciled at startup anyway.
				r.enqueue(ctx, q, e.Object)
			}
		},
		UpdateFunc: func(ctx context.Context, e ctrlevent.UpdateEvent, q queue) {
			if changed(e.ObjectOld, e.ObjectNew) {
				r.enqueue(ctx, q, e.ObjectOld, e.ObjectNew)
			}
		},
		DeleteFunc: func(ctx context.Context, e ctrlevent.DeleteEvent, q queue) { r.enqueue(ctx, q, e.Object) },
	}
	return ctrl.NewControllerManagedBy(mgr).Named(name).WithOptions(o.ForControllerRuntime()).
		For(&v1alpha1.Profile{}, builder.WithPredicates(predicate.Or[client.Object](predicate.GenerationChangedPredicate{}, predicate.AnnotationChangedPredicate{}))).
		Watches(&v1alpha1.Release{}, events).
		Watches(&v1alpha1.ReleaseBinding{}, events).
		Watches(&v1alpha1.ComponentVersion{}, events).
		Watches(&v1alpha1.Target{}, events).
		Watches(&v1alpha1.TargetReport{}, events).
		Watches(&v1alpha1.ReferenceGrant{}, events).
		Complete(r)
}

type queue = workqueue.TypedRateLimitingInterface[reconcile.Request]

// changed ignores the parts of a status that no Profile reads.
func changed(before, after client.Object) bool {
	relevant := func(obj client.Object) []any {
		parts := []any{obj.GetUID(), obj.GetGeneration(), obj.GetLabels(), rollout.ProfileName(obj)}
		switch o := obj.(type) {
		case *v1alpha1.Target:
			index := ptr.Deref(o.Status.Index, v1alpha1.TargetIndex{})
			return append(parts, index.Digest, index.Releases)
		case *v1alpha1.ComponentVersion:
			return append(parts, o.Status.LockDigest, objects.Committed(o))
		case *v1alpha1.Release:
			return append(parts, o.Status.Conditions)
		}
		return parts
	}
	return !equality.Semantic.DeepEqual(relevant(before), relevant(after))
}

func (r *Reconciler) enqueue(ctx context.Context, q queue, items ...client.Object) {
	for _, obj := range items {
		profiles, err := r.affected(ctx, obj)
		if err != nil && ctx.Err() == nil {
			r.log.Info("Cannot find the Profiles that an object affects", "object", objects.Ref(obj), "error", err)
		}
		for i := range profiles {
			// A reconcile reads all Targets, so collect events for longer when there are many.
			delay := time.Duration(10+5*profiles[i].Status.MatchedTargets) * time.Millisecond
			if _, ok := obj.(*v1alpha1.ComponentVersion); ok { // A new lock starts a rollout.
				delay = 0
			}
			q.AddAfter(reconcile.Request{NamespacedName: client.ObjectKeyFromObject(&profiles[i])}, delay)
		}
	}
}

func (r *Reconciler) affected(ctx context.Context, obj client.Object) ([]v1alpha1.Profile, error) {
	switch o := obj.(type) {
	case *v1alpha1.Release:
		return r.profilesOf(ctx, objects.Ref(o))
	case *v1alpha1.ReleaseBinding:
		owner, err := rollout.Find[v1alpha1.Profile](ctx, r.client, catalog.Ref{Namespace: o.Namespace, Name: rollout.ProfileName(o)})
		if owner == nil {
			return nil, err
		}
		return []v1alpha1.Profile{*owner}, nil
	case *v1alpha1.ComponentVersion:
		var list v1alpha1.ReleaseList
		if err := rollout.ListBy(ctx, r.client, &list, objects.IndexVersion, objects.Ref(o).String()); err != nil {
			return nil, err
		}
		releases := make([]catalog.Ref, len(list.Items))
		for i := range list.Items {
			releases[i] = objects.Ref(&list.Items[i])
		}
		return r.profilesOf(ctx, releases...)
	case *v1alpha1.TargetReport:
		target, err := rollout.Find[v1alpha1.Target](ctx, r.client, objects.Ref(o))
		if target == nil {
			return nil, err
		}
		obj = target
	}
	var all v1alpha1.ProfileList
	if err := r.client.List(ctx, &all, client.UnsafeDisableDeepCopy); err != nil {
		return nil, err
	}
	target, isTarget := obj.(*v1alpha1.Target)
	return slices.DeleteFunc(all.Items, func(p v1alpha1.Profile) bool { return isTarget && !rollout.Matches(&p.Spec.TargetSelector, target) }), nil
}

func (r *Reconciler) profilesOf(ctx context.Context, releases ...catalog.Ref) ([]v1alpha1.Profile, error) {
	var profiles []v1alpha1.Profile
	for _, release := range releases {
		var list v1alpha1.ProfileList
		if err := rollout.ListBy(ctx, r.client, &list, objects.IndexRelease, release.String()); err != nil {
			return nil, err
		}
		profiles = append(profiles, list.Items...)
	}
	return profiles, nil
}
