package target

import (
	"context"
	"fmt"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/catalog/rollout"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/options"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
)

// A bindingReconciler copies the Target's verdict to the status of a ReleaseBinding.
// It is a controller of its own, because the Target may not exist.
type bindingReconciler struct {
	cached   client.Client
	statuses *reconciler.StatusWriter
}

func setupBindings(mgr ctrl.Manager, o options.Options) error {
	r := &bindingReconciler{cached: mgr.GetClient(), statuses: reconciler.NewStatusWriter(mgr.GetClient())}
	verdicts := changed(func(t *v1alpha1.Target) any {
		state := append(make([]any, 0, 1+2*len(t.Status.Releases)), t.DeletionTimestamp == nil)
		for _, v := range t.Status.Releases {
			state = append(state, v.Ref, verdictCondition(v))
		}
		return state
	})
	return ctrl.NewControllerManagedBy(mgr).Named("releasebinding").WithOptions(o.ForControllerRuntime()).
		For(&v1alpha1.ReleaseBinding{}).
		Watches(&v1alpha1.Target{}, enqueue(r.bindingsOf), builder.WithPredicates(verdicts)).
		Watches(&v1alpha1.Release{}, enqueue(r.bindingsOf), builder.WithPredicates(changed(func(o client.Object) any { return o.GetDeletionTimestamp() }))).
		Watches(&v1alpha1.ReferenceGrant{}, enqueue(r.bindingsOf)).
		Complete(r)
}

func (r *bindingReconciler) bindingsOf(ctx context.Context, obj client.Object) (bindings []catalog.Ref) {
	add := func(selection client.ListOption) {
		for _, b := range listCached(ctx, r.cached, &v1alpha1.ReleaseBindingList{}, selection) {
			bindings = append(bindings, objects.Ref(b))
		}
	}
	switch o := obj.(type) {
	case *v1alpha1.Target:
		add(client.MatchingFields{objects.IndexTarget: objects.Ref(o).String()})
	case *v1alpha1.Release:
		add(client.MatchingFields{objects.IndexRelease: objects.Ref(o).String()})
	case *v1alpha1.ReferenceGrant:
		for _, from := range o.Spec.From {
			add(client.InNamespace(from.Namespace))
		}
	}
	return bindings
}

// Reconcile implements reconcile.Reconciler.
func (r *bindingReconciler) Reconcile(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	var binding v1alpha1.ReleaseBinding
	if err := r.cached.Get(ctx, request.NamespacedName, &binding); err != nil {
		return reconcile.Result{}, client.IgnoreNotFound(err)
	}
	ready, err := r.readiness(ctx, &binding)
	if err != nil {
		return reconcile.Result{}, err
	}
	// A new binding gets its first status with the verdict, which saves a write.
	if ready.Reason == v1alpha1.ReasonPlanPending && len(binding.Status.Conditions) == 0 {
		return reconcile.Result{}, nil
	}
	binding.Report(ready, v1alpha1.True(v1alpha1.TypeSynced, string(xpv2.ReasonReconcileSuccess), ""))
	if err = r.statuses.UpdateIfChanged(ctx, &binding); kerrors.IsConflict(err) {
		return reconcile.Result{}, nil // The newer version triggers a reconcile.
	}
	return reconcile.Result{}, client.IgnoreNotFound(err)
}

func (r *bindingReconciler) readiness(ctx context.Context, binding *v1alpha1.ReleaseBinding) (metav1.Condition, error) {
	targetRef := objects.Resolve(binding.Spec.TargetRef, binding.Namespace)
	releaseRef := catalog.Ref{Namespace: binding.Namespace, Name: binding.Spec.ReleaseRef.Name}
	// The grant comes first, so that the status does not reveal which Targets exist.
	granted, err := rollout.Granted(ctx, r.cached, "ReleaseBinding", binding.Namespace, catalog.Target, targetRef.Namespace)
	if err != nil {
		return metav1.Condition{}, err
	}
	if !granted {
		return v1alpha1.False(v1alpha1.TypeReady, v1alpha1.ReasonNotGranted, rollout.NotGranted("ReleaseBinding", binding.Namespace, catalog.Target, targetRef.Namespace)), nil
	}
	t, err := rollout.Find[v1alpha1.Target](ctx, r.cached, targetRef)
	if err != nil {
		return metav1.Condition{}, err
	}
	if t == nil || t.DeletionTimestamp != nil {
		return v1alpha1.False(v1alpha1.TypeReady, v1alpha1.ReasonTargetNotFound, fmt.Sprintf("Target %s does not exist or is being deleted", targetRef)), nil
	}
	found, err := rollout.Find[v1alpha1.Release](ctx, r.cached, releaseRef)
	if err != nil {
		return metav1.Condition{}, err
	}
	if found == nil || found.DeletionTimestamp != nil {
		return v1alpha1.False(v1alpha1.TypeReady, v1alpha1.ReasonReleaseNotFound, fmt.Sprintf("Release %s does not exist or is being deleted", releaseRef)), nil
	}
	if verdict := rollout.Planned(t, releaseRef); verdict != nil {
		return verdictCondition(*verdict), nil
	}
	return v1alpha1.False(v1alpha1.TypeReady, v1alpha1.ReasonPlanPending, "the Target has not planned the Release yet"), nil
}

func verdictCondition(v v1alpha1.TargetRelease) metav1.Condition {
	switch {
	case v.State == v1alpha1.ReleaseStateFiltered:
		return v1alpha1.False(v1alpha1.TypeReady, v1alpha1.ReasonFiltered, v.Message)
	case !isRejection(v.State, v.Reason):
		return v1alpha1.True(v1alpha1.TypeReady, v1alpha1.ReasonAccepted, "")
	case v.State == v1alpha1.ReleaseStateKeptPrevious:
		return v1alpha1.False(v1alpha1.TypeReady, v1alpha1.ReasonRejected, v.Reason+" (the published version stays): "+v.Message)
	default:
		return v1alpha1.False(v1alpha1.TypeReady, v1alpha1.ReasonRejected, v.Reason+": "+v.Message)
	}
}
