package lock

import (
	"context"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/resolve"
)

// setStatus describes a result in the status of cv. DependenciesResolved covers the
// direct dependencies, and ClosureResolved also the indirect ones.
func setStatus(cv *v1alpha1.ComponentVersion, result resolve.Result) {
	cv.Status.LockDigest = ""
	if result.Closure.OK() {
		cv.Status.LockDigest = result.Lock.Digest
	}
	cv.Status.Dependencies = nil
	for _, d := range result.Dependencies {
		status := v1alpha1.DependencyStatus{Name: d.Name, State: v1alpha1.DependencyLocked, LockedVersion: d.LockedVersion, HeldBack: (*v1alpha1.HeldBack)(d.HeldBack).DeepCopy()}
		if d.Ref == (catalog.Ref{}) {
			status.State = v1alpha1.DependencyUnresolved
		}
		cv.Status.Dependencies = append(cv.Status.Dependencies, status)
	}
	setConditions(cv, result)
}

func setConditions(cv *v1alpha1.ComponentVersion, result resolve.Result) {
	cv.Status.ObservedGeneration = cv.Generation
	cv.Status.DependencyCount = int32(len(cv.Spec.Dependencies)) //nolint:gosec // The CRD allows 256.
	cv.Report(condition(v1alpha1.TypeDependenciesResolved, result.Direct), condition(v1alpha1.TypeClosureResolved, result.Closure))

	cycle := v1alpha1.ReasonResolvedCycle
	if result.DeclaredCycle {
		cycle = v1alpha1.ReasonDeclaredCycle
	}
	reportIf(cv, result.Closure.Reason == resolve.CyclicDependency, v1alpha1.True(v1alpha1.TypeCyclicDependency, cycle, result.Closure.Message))
	reportIf(cv, result.Closure.Reason == resolve.DependencyConflict, v1alpha1.True(v1alpha1.TypeDependencyConflict, v1alpha1.ReasonNoCommonVersion, result.Closure.Message))

	// Discovery creates a version without a status, to save a write.
	if objects.Discovered(cv) && meta.FindStatusCondition(cv.Status.Conditions, v1alpha1.TypeSourceAvailable) == nil {
		cv.Report(v1alpha1.True(v1alpha1.TypeSourceAvailable, v1alpha1.ReasonPresent, ""))
	}
	// The conditions of other controllers do not depend on the lock. Advancing their
	// generation here saves each of them a write per lock change.
	for i := range cv.Status.Conditions {
		cv.Status.Conditions[i].ObservedGeneration = cv.Generation
	}
	setReady(cv, result.Closure)
}

func condition(conditionType string, v resolve.Verdict) metav1.Condition {
	switch {
	case v.OK():
		return v1alpha1.True(conditionType, string(v.Reason), v.Message)
	case v.Reason == resolve.BudgetExceeded:
		return v1alpha1.Unknown(conditionType, string(v.Reason), v.Message)
	default:
		return v1alpha1.False(conditionType, string(v.Reason), v.Message)
	}
}

func reportIf(cv *v1alpha1.ComponentVersion, present bool, c metav1.Condition) {
	if present {
		cv.Report(c)
	} else {
		meta.RemoveStatusCondition(&cv.Status.Conditions, c.Type)
	}
}

func setReady(cv *v1alpha1.ComponentVersion, closure resolve.Verdict) {
	switch {
	case cv.DeletionTimestamp != nil:
	// The reference counter reports what blocks the deletion.
	case objects.SourceRemoved(cv):
		cv.Report(v1alpha1.False(v1alpha1.TypeReady, v1alpha1.ReasonRemovedFromRegistry, "the registry no longer has this version"))
	default:
		cv.Report(condition(v1alpha1.TypeReady, closure))
	}
}

var settling = resolve.Verdict{Reason: v1alpha1.ReasonSettling, Message: "waiting for the catalog to stop changing"}

// withdraw marks cv as not deployable until it is resolved again.
func withdraw(cv *v1alpha1.ComponentVersion) { setUnresolved(cv, settling) }

func setUnresolved(cv *v1alpha1.ComponentVersion, v resolve.Verdict) {
	cv.Status.LockDigest = ""
	setConditions(cv, resolve.Result{Direct: v, Closure: v})
}

// reportSettling explains the wait on a hand-written version that has no result yet. A
// scan creates too many versions for a write to each. An earlier result stays valid.
func (r *Reconciler) reportSettling(ctx context.Context, cv *v1alpha1.ComponentVersion) error {
	return r.updateStatus(ctx, cv, func() {
		if !objects.Discovered(cv) && meta.FindStatusCondition(cv.Status.Conditions, v1alpha1.TypeClosureResolved) == nil {
			withdraw(cv)
		} else if objects.SourceRemoved(cv) {
			setReady(cv, settling)
		}
	})
}

// reportTooLarge handles a lock that is within its own limits but does not fit beside
// the rest of the object.
func (r *Reconciler) reportTooLarge(ctx context.Context, cv *v1alpha1.ComponentVersion, cause error) error {
	r.opts.Logger.Debug("The lock does not fit", "componentVersion", objects.Ref(cv).String(), "error", cause)
	return r.updateStatus(ctx, cv, func() {
		setUnresolved(cv, resolve.Verdict{
			Reason: resolve.LockTooLarge, Message: "with its lock, the object exceeds the size limit of etcd (1.5 MiB by default); reduce its resources or dependencies",
		})
	})
}
