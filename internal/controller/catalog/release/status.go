package release

import (
	"cmp"
	"slices"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/catalog/gate"
)

const (
	maxListedTargets = 512
	// maxDetailBytes limits the messages and blocking entries in status.targets, which
	// could otherwise exceed the size limit of an object.
	maxDetailBytes = 256 << 10

	dryRunMessage = "spec.dryRun is set, so nothing is rendered"
)

// summarize returns the Release with the status of the outcomes, which it sorts. The
// result shares memory with both.
func (s *subject) summarize(outcomes []*outcome) *v1alpha1.Release {
	slices.SortFunc(outcomes, func(a, b *outcome) int {
		return cmp.Or(cmp.Compare(a.urgency(), b.urgency()), a.verdict.Reason.Compare(b.verdict.Reason), cmp.Compare(a.status.Target, b.status.Target))
	})
	release := *s.release
	release.Status = v1alpha1.ReleaseStatus{
		ObservedGeneration: release.Generation, Component: s.component, EffectiveUniqueName: cmp.Or(release.Spec.UniqueName, release.Status.EffectiveUniqueName),
		TargetCount: count(len(outcomes)), Targets: listTargets(outcomes), Closure: &v1alpha1.ClosureStatus{},
		Conditions: slices.Clone(release.Status.Conditions),
	}
	status := &release.Status
	if s.root != nil {
		status.Version = s.root.Spec.Tag
		status.LockDigest = s.root.Status.LockDigest
		status.EffectiveUniqueName = cmp.Or(release.Spec.UniqueName, s.root.Spec.ComponentRef.Name)
	}
	for _, o := range outcomes {
		status.Closure.Total += o.closure.Total
		status.Closure.Rendered += o.closure.Rendered
		status.Closure.Blocking += o.closure.Blocking
		if o.isReady() {
			status.ReadyTargets++
		}
		if task := o.status.RenderTaskRef; task != nil && len(outcomes) == 1 {
			status.RenderTaskRef = &corev1.ObjectReference{APIVersion: v1alpha1.GroupVersion.String(), Kind: "RenderTask", Namespace: task.Namespace, Name: task.Name}
		}
	}

	if s.blocked != nil || len(outcomes) == 0 {
		o := newOutcome("", time.Time{})
		o.block(ptr.Deref(s.blocked, gate.Verdict{Reason: gate.NotBound, Message: "no ReleaseBinding or Profile binds the Release to a Target"}))
		outcomes = []*outcome{o}
	}
	s.setConditions(&release, outcomes)
	return &release
}

// urgency orders first the Targets that need a user's attention.
func (o *outcome) urgency() int {
	switch {
	case o.isReady():
		return 3
	case o.status.Phase == v1alpha1.PhaseGated: // The cause is on an earlier wave's Target.
		return 2
	case o.progressing:
		return 1
	}
	return 0
}

func listTargets(outcomes []*outcome) []v1alpha1.ReleaseTargetStatus {
	listed := make([]v1alpha1.ReleaseTargetStatus, min(len(outcomes), maxListedTargets))
	used := 0
	for i := range listed {
		t := &listed[i]
		*t = outcomes[i].status
		used += len(t.Message)
		for _, b := range t.Blocking {
			used += len(b.Message) + len(b.Component) + len(b.Version) + len(b.RequiredBy) + 100 // With the reason and JSON keys.
		}
		for _, warning := range t.Warnings {
			used += len(warning)
		}
		if used > maxDetailBytes {
			t.Message = ""
			t.Blocking = nil
			t.Warnings = nil
		}
	}
	return listed
}

// setConditions needs at least one outcome. A condition is True only if it holds for all.
func (s *subject) setConditions(release *v1alpha1.Release, outcomes []*outcome) {
	worst := slices.MinFunc(outcomes, func(a, b *outcome) int { return a.verdict.Reason.Compare(b.verdict.Reason) })
	dependencies := v1alpha1.True(v1alpha1.TypeDependenciesReady, string(worst.verdict.Reason), "")
	if !worst.verdict.Reason.Open() {
		dependencies = v1alpha1.False(v1alpha1.TypeDependenciesReady, string(worst.verdict.Reason), worst.describe(worst.verdict.Message))
	}
	rendered := forAll(outcomes, v1alpha1.TypeRendered, v1alpha1.ReasonAllRendered, func(o *outcome) string { return o.rendering })
	published := forAll(outcomes, v1alpha1.TypePublished, v1alpha1.ReasonPublished, func(o *outcome) string { return o.publishing })

	ready := v1alpha1.True(v1alpha1.TypeReady, v1alpha1.ReasonAvailable, "")
	switch first := outcomes[0]; {
	case release.Spec.DryRun:
		rendered = v1alpha1.False(v1alpha1.TypeRendered, v1alpha1.ReasonDryRun, dryRunMessage)
		ready = v1alpha1.False(v1alpha1.TypeReady, v1alpha1.ReasonDryRun, dryRunMessage)
	case !first.isReady():
		ready = v1alpha1.False(v1alpha1.TypeReady, first.status.Reason, first.describe(first.status.Message))
	case s.binding != "" && s.release.Status.Ready != metav1.ConditionTrue:
		// Ready starts billing, so it must not hold for only the first Targets of a Profile.
		ready = v1alpha1.False(v1alpha1.TypeReady, v1alpha1.ReasonNotBound, "Profile "+s.binding+" has not bound all its Targets yet")
	}

	synced := v1alpha1.True(v1alpha1.TypeSynced, string(xpv2.ReasonReconcileSuccess), "")
	if i := slices.IndexFunc(outcomes, func(o *outcome) bool { return o.err != nil }); i >= 0 {
		synced = v1alpha1.False(v1alpha1.TypeSynced, string(xpv2.ReasonReconcileError), outcomes[i].describe(outcomes[i].err.Error()))
	}
	release.Report(s.resolved, dependencies, rendered, published, ready, synced)
	setImagesVerified(release, outcomes)

	if i := slices.IndexFunc(outcomes, func(o *outcome) bool { return o.verdict.Conflict != "" }); i >= 0 {
		o := outcomes[i]
		release.Report(v1alpha1.True(v1alpha1.TypeDependencyConflict, o.verdict.Conflict, o.describe(o.verdict.Message)))
	} else {
		meta.RemoveStatusCondition(&release.Status.Conditions, v1alpha1.TypeDependencyConflict)
	}
}

// forAll returns a condition that is True if every outcome has the wanted reason.
func forAll(outcomes []*outcome, kind, want string, reason func(*outcome) string) metav1.Condition {
	for _, o := range outcomes {
		if reason(o) != want {
			return v1alpha1.False(kind, reason(o), o.describe(o.status.Message))
		}
	}
	return v1alpha1.True(kind, want, "")
}

// describe prefixes a message with the outcome's Target.
func (o *outcome) describe(message string) string {
	if o.status.Target == "" {
		return message
	}
	return gate.Truncate("Target " + o.status.Target + ": " + message)
}
