package release

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/catalog/rollout"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/gate"
)

// evaluate fills in the outcome for one Target and creates the RenderTasks that are due.
func (r *Reconciler) evaluate(ctx context.Context, s *subject, ref catalog.Ref, o *outcome) error {
	if s.blocked != nil {
		o.block(*s.blocked)
		return nil
	}
	o.status.LockDigest = s.root.Status.LockDigest
	target, err := r.findTarget(ctx, s, ref, o)
	if target == nil {
		return err
	}
	if profiles := s.targets[ref]; len(profiles) > 0 {
		o.status.Wave = rollout.WaveOf(profiles[0], target)
	}

	planned := rollout.Planned(target, objects.Ref(s.release))
	switch {
	case !s.isCurrent(target, planned):
		s.awaitPlan(target, o)
	case planned.Reason == v1alpha1.ReasonDryRun && s.release.Spec.DryRun:
		return r.dryRun(ctx, s, target, o)
	case planned.State != v1alpha1.ReleaseStateAccepted:
		s.notAccepted(planned, o)
	default:
		return r.deploy(ctx, s, target, o)
	}
	return nil
}

// findTarget returns a usable Target, or nil after recording why there is none.
func (r *Reconciler) findTarget(ctx context.Context, s *subject, ref catalog.Ref, o *outcome) (*v1alpha1.Target, error) {
	granted, err := rollout.Granted(ctx, r.client, "ReleaseBinding", s.release.Namespace, catalog.Target, ref.Namespace)
	if !granted {
		o.block(gate.Verdict{Reason: gate.NotGranted, Message: notGranted("ReleaseBinding", s.release.Namespace, "Target", ref.Namespace)})
		return nil, err
	}
	target, err := rollout.Find[v1alpha1.Target](ctx, r.client, ref)
	if target == nil || target.DeletionTimestamp != nil {
		o.block(gate.Verdict{Reason: gate.NotBound, Message: "the Target does not exist or is being deleted"})
		return nil, err
	}
	return target, nil
}

// isCurrent reports whether the Target has planned the present spec and lock.
func (s *subject) isCurrent(target *v1alpha1.Target, planned *v1alpha1.TargetRelease) bool {
	return planned != nil && planned.ObservedGeneration == s.release.Generation && planned.LockDigest == s.root.Status.LockDigest &&
		planned.ComponentVersionRef != nil && objects.Resolve(*planned.ComponentVersionRef, target.Namespace) == objects.Ref(s.root)
}

func (s *subject) awaitPlan(target *v1alpha1.Target, o *outcome) {
	o.block(gate.Verdict{Reason: gate.PlanPending, Message: "the Release is not planned yet" + obstacle(target)})
	if previous := s.previous(o.status.Target); previous != nil {
		o.status.Blocking = previous.Blocking
	}
}

// obstacle names a condition that stops the Target. Its message may name other tenants and
// is left out.
func obstacle(target *v1alpha1.Target) string {
	for _, kind := range []string{v1alpha1.TypeRegistryResolved, v1alpha1.TypeSynced} {
		if c := meta.FindStatusCondition(target.Status.Conditions, kind); c != nil && c.Status == metav1.ConditionFalse {
			return fmt.Sprintf("; the Target has %s=False (%s)", kind, c.Reason)
		}
	}
	return ""
}

func (s *subject) notAccepted(planned *v1alpha1.TargetRelease, o *outcome) {
	switch {
	case planned.State == v1alpha1.ReleaseStateFiltered:
		o.block(gate.Rejected(s.blocker(gate.Finding{Reason: v1alpha1.ReasonFiltered, Message: planned.Message})))
		o.stop(v1alpha1.PhaseFiltered, v1alpha1.ReasonFiltered, planned.Message)
	case planned.Reason == v1alpha1.ReasonGated:
		o.verdict = gate.Verdict{Reason: gate.PlanPending, Message: planned.Message}
		o.publishing = v1alpha1.ReasonGated
		o.stop(v1alpha1.PhaseGated, v1alpha1.ReasonGated, planned.Message)
	default:
		o.block(gate.Rejected(s.blocker(gate.Finding{Reason: gate.Reason(planned.Reason), Message: planned.Message})))
		o.status.Phase = v1alpha1.PhaseRejected
		o.kept = planned.State == v1alpha1.ReleaseStateKeptPrevious
	}
}

// dryRun checks the locked versions, because the plan has no nodes for a dry run.
func (r *Reconciler) dryRun(ctx context.Context, s *subject, target *v1alpha1.Target, o *outcome) error {
	locked := objects.Lock(s.root).Entries
	nodes := append(make([]v1alpha1.PlanNode, 0, 1+len(locked)), v1alpha1.PlanNode{
		ID: s.component, Component: s.component, Version: s.root.Spec.Tag, ManifestDigest: s.root.Spec.ManifestDigest,
		ComponentVersionRef: objects.Reference(objects.Ref(s.root), target.Namespace), Order: 1,
	})
	for _, d := range s.root.Spec.Dependencies {
		nodes[0].DependsOn = append(nodes[0].DependsOn, cmp.Or(d.ComponentName, d.ComponentRef.Name))
	}
	for _, e := range locked {
		nodes = append(nodes, v1alpha1.PlanNode{
			ID: e.Component, Component: e.Component, Version: e.Version, ManifestDigest: e.ManifestDigest,
			ComponentVersionRef: objects.Reference(e.Ref, target.Namespace), DependsOn: e.Requires,
		})
	}
	for i := range nodes {
		nodes[i].Releases = []string{objects.Ref(s.release).String()} // For its exceptions.
	}
	states, err := r.gate.Evaluate(ctx, target, nodes)
	if err != nil {
		return err
	}
	r.previews.DryRun(ctx, r.gate, states[s.component], s.release.Spec.Values.Raw, s.release.Spec.ReleaseName)
	for _, n := range nodes[1:] {
		r.previews.DryRun(ctx, r.gate, states[n.ID], nil, "")
	}
	observed := observe(nodes, states, o)
	s.observeImages(nodes, states, observed, o)
	for i := range observed {
		observed[i].Rendered = true
	}
	o.stop(v1alpha1.PhaseBlocked, v1alpha1.ReasonDryRun, dryRunMessage)
	if o.verdict, _ = gate.Evaluate(s.component, observed); !o.verdict.Reason.Open() {
		o.block(o.verdict)
	}
	return nil
}

// checkHealth completes the outcome of a published Release from the TargetReport.
func (r *Reconciler) checkHealth(ctx context.Context, s *subject, target *v1alpha1.Target, o *outcome) error {
	report, err := rollout.Report(ctx, r.client, target)
	now := r.options.Clock.Now()
	problem := report.Problem(o.status.IndexDigest, now)
	switch {
	case problem == "":
		o.status.Phase = v1alpha1.PhaseHealthy
		o.recheck(report.Expiry().Sub(now))
	case report.Applied(o.status.IndexDigest):
		o.status.Phase = v1alpha1.PhaseApplied
	default:
		o.status.Phase = v1alpha1.PhasePublished
	}
	required := slices.ContainsFunc(s.targets[objects.Ref(target)], func(p *v1alpha1.Profile) bool {
		return p.Spec.HealthGate != nil && p.Spec.HealthGate.Mode == v1alpha1.HealthGateReported
	})
	if required && problem != "" {
		o.stop(o.status.Phase, v1alpha1.ReasonWaitingForHealth, "the cluster "+problem)
	}
	return err
}
