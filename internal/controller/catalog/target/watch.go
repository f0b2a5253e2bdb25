package target

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
)

// batchDelay lets one reconcile cover changes that arrive together, such as the locks
// that one patch advances.
const batchDelay = 100 * time.Millisecond

type queue = workqueue.TypedRateLimitingInterface[reconcile.Request]

func (c *controller) watch(b *builder.Builder) *builder.Builder {
	// The generation also changes when deletion starts.
	edited := predicate.Or[client.Object](predicate.GenerationChangedPredicate{}, predicate.LabelChangedPredicate{}, predicate.AnnotationChangedPredicate{},
		changed(func(o client.Object) any { return o.GetUID() }))
	onEdit := builder.WithPredicates(edited)
	finalized := changed(func(o client.Object) any { return o.GetFinalizers() })
	statusLost := changed(func(t *v1alpha1.Target) any { return []bool{t.Status.Plan == nil, t.Status.Index == nil} })
	resolved := changed(func(cv *v1alpha1.ComponentVersion) any {
		return []any{
			cv.Status.LockDigest,
			meta.FindStatusCondition(cv.Status.Conditions, v1alpha1.TypeDependenciesResolved),
			meta.FindStatusCondition(cv.Status.Conditions, v1alpha1.TypeClosureResolved),
		}
	})
	waveStarted := changed(func(p *v1alpha1.Profile) any {
		state := append(make([]any, 0, 2+len(p.Status.Waves)), p.Status.ObservedGeneration, p.Status.Rollout)
		for _, w := range p.Status.Waves {
			state = append(state, w.State == v1alpha1.WavePending)
		}
		return state
	})
	forget := func(_ context.Context, e event.DeleteEvent, _ queue) {
		c.memos.Delete(e.Object.GetUID())
		deleteMetrics(objects.Ref(e.Object))
	}
	return b.For(&v1alpha1.Target{}, builder.WithPredicates(predicate.Or(edited, statusLost))).
		Watches(&v1alpha1.Target{}, handler.Funcs{DeleteFunc: forget}).
		Watches(&v1alpha1.ReleaseBinding{}, enqueue(c.targetsOf), onEdit).
		Watches(&v1alpha1.Release{}, enqueue(c.targetsOf), builder.WithPredicates(predicate.Or(edited, finalized))).
		Watches(&v1alpha1.Profile{}, enqueue(c.targetsOf), builder.WithPredicates(predicate.Or(edited, waveStarted))).
		Watches(&v1alpha1.ComponentVersion{}, enqueue(c.targetsOf), builder.WithPredicates(predicate.Or(edited, resolved))).
		Watches(&v1alpha1.Component{}, enqueue(c.targetsOf), onEdit).
		Watches(&v1alpha1.RenderTask{}, enqueue(c.targetsOf)).
		Watches(&v1alpha1.Registry{}, enqueue(c.targetsOf), onEdit).
		Watches(&v1alpha1.RegistryBinding{}, enqueue(c.targetsOf), onEdit).
		Watches(&v1alpha1.ReferenceGrant{}, enqueue(c.targetsOf), onEdit)
}

// targetsOf returns the Targets whose plan or index can depend on obj.
func (c *controller) targetsOf(ctx context.Context, obj client.Object) []catalog.Ref {
	through := func(list client.ObjectList, opts ...client.ListOption) (targets []catalog.Ref) {
		for _, item := range listCached(ctx, c.cached, list, opts...) {
			targets = append(targets, c.targetsOf(ctx, item)...)
		}
		return targets
	}
	key := objects.Ref(obj).String()
	switch o := obj.(type) {
	case *v1alpha1.Target:
		return []catalog.Ref{objects.Ref(o)}
	case *v1alpha1.ReleaseBinding:
		return []catalog.Ref{objects.Resolve(o.Spec.TargetRef, o.Namespace)}
	case *v1alpha1.RenderTask:
		if o.Status.Artifact == nil && o.DeletionTimestamp == nil {
			return nil
		}
		return []catalog.Ref{objects.Resolve(o.Spec.TargetRef, o.Namespace)}
	case *v1alpha1.Release:
		return through(&v1alpha1.ReleaseBindingList{}, client.MatchingFields{objects.IndexRelease: key})
	case *v1alpha1.Profile:
		return through(&v1alpha1.ReleaseBindingList{}, client.MatchingFields{objects.IndexRelease: o.Namespace + "/" + o.Spec.ReleaseRef.Name})
	case *v1alpha1.Component:
		return through(&v1alpha1.ComponentVersionList{}, client.MatchingFields{objects.IndexComponent: key})
	case *v1alpha1.ComponentVersion:
		using := client.MatchingFields{objects.IndexVersion: key}
		return append(through(&v1alpha1.ReleaseList{}, using), through(&v1alpha1.TargetList{}, using)...)
	case *v1alpha1.RegistryBinding:
		if o.Spec.TargetRef != nil {
			return []catalog.Ref{objects.Resolve(*o.Spec.TargetRef, o.Namespace)}
		}
	}
	// Registries, grants and selectors change rarely and can affect any Target.
	return through(&v1alpha1.TargetList{})
}

// listCached returns cached objects, which must not be modified. It only logs an error,
// because an event handler cannot fail; the next resync catches up.
func listCached(ctx context.Context, reader client.Reader, list client.ObjectList, opts ...client.ListOption) []client.Object {
	var objects []client.Object
	err := reader.List(ctx, list, append(opts, client.UnsafeDisableDeepCopy)...)
	if err == nil {
		err = meta.EachListItem(list, func(item runtime.Object) error {
			if obj, ok := item.(client.Object); ok {
				objects = append(objects, obj)
			}
			return nil
		})
	}
	if err != nil && ctx.Err() == nil {
		ctrl.LoggerFrom(ctx).Error(err, "Cannot find the objects to reconcile")
	}
	return objects
}

// enqueue adds the objects that an event affects, after batchDelay.
func enqueue(affected func(context.Context, client.Object) []catalog.Ref) handler.EventHandler {
	add := func(ctx context.Context, obj client.Object, q queue) {
		for _, ref := range affected(ctx, obj) {
			q.AddAfter(reconcile.Request{NamespacedName: objects.Key(ref)}, batchDelay)
		}
	}
	return handler.Funcs{
		CreateFunc: func(ctx context.Context, e event.CreateEvent, q queue) {
			if !e.IsInInitialList { // Every object is reconciled at start anyway.
				add(ctx, e.Object, q)
			}
		},
		UpdateFunc: func(ctx context.Context, e event.UpdateEvent, q queue) {
			add(ctx, e.ObjectOld, q)
			add(ctx, e.ObjectNew, q)
		},
		DeleteFunc: func(ctx context.Context, e event.DeleteEvent, q queue) { add(ctx, e.Object, q) },
	}
}

// changed passes the updates that change a value, and all other events.
func changed[T client.Object](value func(T) any) predicate.Predicate {
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		before, okBefore := e.ObjectOld.(T)
		after, okAfter := e.ObjectNew.(T)
		return !okBefore || !okAfter || !equality.Semantic.DeepEqual(value(before), value(after))
	}}
}
