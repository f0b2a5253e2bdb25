// Package registrybinding reports which Targets a RegistryBinding reaches. The status is
// for users; package rollout evaluates the bindings itself.
package registrybinding

import (
	"context"
	"fmt"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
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

// A Reconciler updates the status of RegistryBindings.
type Reconciler struct {
	client   client.Client
	log      logging.Logger
	statuses *reconciler.StatusWriter
}

// Setup adds the RegistryBinding controller to the manager.
func Setup(mgr ctrl.Manager, o options.Options) error {
	r := &Reconciler{client: mgr.GetClient(), log: o.Logger, statuses: reconciler.NewStatusWriter(mgr.GetClient())}
	events := handler.EnqueueRequestsFromMapFunc(r.affected)
	return ctrl.NewControllerManagedBy(mgr).Named("solar-registrybinding").WithOptions(o.ForControllerRuntime()).
		WithEventFilter(predicate.Or[client.Object](predicate.GenerationChangedPredicate{}, predicate.LabelChangedPredicate{})).
		For(&v1alpha1.RegistryBinding{}).
		Watches(&v1alpha1.Target{}, events).
		Watches(&v1alpha1.Registry{}, events).
		Watches(&v1alpha1.ReferenceGrant{}, events).
		Complete(r)
}

func (r *Reconciler) affected(ctx context.Context, obj client.Object) []reconcile.Request {
	filters := []client.ListOption{client.InNamespace(metav1.NamespaceAll)}
	ref := objects.Ref(obj).String()
	switch obj.(type) {
	case *v1alpha1.Target:
		filters = []client.ListOption{client.MatchingFields{objects.IndexTarget: ref}, client.MatchingFields{objects.IndexTarget: objects.AnyTarget}}
	case *v1alpha1.Registry:
		filters = []client.ListOption{client.MatchingFields{objects.IndexRegistry: ref}}
	}
	var requests []reconcile.Request
	for _, filter := range filters {
		var list v1alpha1.RegistryBindingList
		if err := r.client.List(ctx, &list, filter, client.UnsafeDisableDeepCopy); err != nil && ctx.Err() == nil {
			r.log.Info("Cannot list RegistryBindings", "error", err)
		}
		for i := range list.Items {
			requests = append(requests, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(&list.Items[i])})
		}
	}
	return requests
}

// Reconcile implements reconcile.Reconciler.
func (r *Reconciler) Reconcile(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	binding := &v1alpha1.RegistryBinding{}
	if err := r.client.Get(ctx, request.NamespacedName, binding); err != nil {
		return reconcile.Result{}, client.IgnoreNotFound(err)
	}
	ready, err := r.observe(ctx, binding)
	if err != nil {
		return reconcile.Result{}, err
	}
	binding.Report(ready, v1alpha1.True(v1alpha1.TypeSynced, string(xpv2.ReasonReconcileSuccess), ""))
	if err = r.statuses.UpdateIfChanged(ctx, binding); kerrors.IsConflict(err) {
		return reconcile.Result{RequeueAfter: 100 * time.Millisecond}, nil
	}
	return reconcile.Result{}, client.IgnoreNotFound(err)
}

// observe sets status.matchedTargets and returns the Ready condition.
func (r *Reconciler) observe(ctx context.Context, b *v1alpha1.RegistryBinding) (metav1.Condition, error) {
	b.Status.MatchedTargets = 0
	match := r.matchSelector
	if b.Spec.TargetRef != nil {
		match = r.matchReference
	}
	count, unready, err := match(ctx, b)
	if err != nil {
		return metav1.Condition{}, err
	}
	if count == 0 {
		return unready, nil
	}
	b.Status.MatchedTargets = int32(count) //nolint:gosec // Counts of API objects are small.
	registry, err := rollout.Find[v1alpha1.Registry](ctx, r.client, catalog.Ref{Namespace: b.Namespace, Name: b.Spec.RegistryRef.Name})
	if err != nil {
		return metav1.Condition{}, err
	}
	if registry == nil {
		return unreadyf(v1alpha1.ReasonRegistryNotFound, "spec.registryRef: Registry %s does not exist", b.Spec.RegistryRef.Name), nil
	}
	return v1alpha1.True(v1alpha1.TypeReady, v1alpha1.ReasonBound, ""), nil
}

// matchReference returns 1 if spec.targetRef names a usable Target, or else 0 and the Ready condition.
func (r *Reconciler) matchReference(ctx context.Context, b *v1alpha1.RegistryBinding) (int, metav1.Condition, error) {
	ref := objects.Resolve(*b.Spec.TargetRef, b.Namespace)
	granted, err := rollout.Granted(ctx, r.client, "RegistryBinding", b.Namespace, catalog.Target, ref.Namespace)
	if err != nil {
		return 0, metav1.Condition{}, err
	}
	if !granted {
		return 0, unreadyf(v1alpha1.ReasonNotGranted, "namespace %s needs a ReferenceGrant from RegistryBinding in namespace %s to Target", ref.Namespace, b.Namespace), nil
	}
	target, err := rollout.Find[v1alpha1.Target](ctx, r.client, ref)
	if err != nil {
		return 0, metav1.Condition{}, err
	}
	if target == nil {
		return 0, unreadyf(v1alpha1.ReasonTargetNotFound, "spec.targetRef: Target %s does not exist", ref), nil
	}
	return 1, metav1.Condition{}, nil
}

// matchSelector returns the number of Targets that spec.targetSelector selects and, if that is 0, the Ready condition.
func (r *Reconciler) matchSelector(ctx context.Context, b *v1alpha1.RegistryBinding) (int, metav1.Condition, error) {
	selector, err := metav1.LabelSelectorAsSelector(b.Spec.TargetSelector)
	if err != nil {
		return 0, unreadyf(v1alpha1.ReasonInvalidSelector, "spec.targetSelector: %v", err), nil
	}
	targets, err := rollout.SelectTargets(ctx, r.client, "RegistryBinding", b.Namespace, selector)
	if err != nil {
		return 0, metav1.Condition{}, err
	}
	if len(targets) == 0 {
		return 0, unreadyf(v1alpha1.ReasonNoMatch, "spec.targetSelector matches no Target; a Target in another namespace needs a ReferenceGrant from RegistryBinding"), nil
	}
	return len(targets), metav1.Condition{}, nil
}

func unreadyf(reason, format string, args ...any) metav1.Condition {
	return v1alpha1.False(v1alpha1.TypeReady, reason, fmt.Sprintf(format, args...))
}
