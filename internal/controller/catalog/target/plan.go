package target

import (
	"context"
	"slices"

	xpevent "github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/catalog/rollout"
	"github.com/provider-finops/provider-finops/internal/core/catalog/plan"
)

// plan sets status.plan and status.releases. Planned is True afterwards unless the cache
// is behind on a ComponentVersion.
func (e *external) plan(ctx context.Context, t *v1alpha1.Target) (*rollout.Collection, plan.Result, error) {
	collected, err := rollout.CollectPlan(ctx, e.cached, t, rollout.PlanOptions{Now: e.now, PruneDelay: e.PruneDelay, Live: e.live})
	if err != nil {
		return nil, plan.Result{}, err
	}
	if collected.Incomplete != nil {
		e.wakeAt(t, e.now.Add(recheck))
	}
	result := plan.Build(collected.Input)
	previous := t.Status.Plan
	added := newVersions(t, collected.Input.Published, result.Plan)
	t.Status.Plan = rollout.ToPlan(result.Plan)
	t.Status.Releases = collected.ToReleases(result.Verdicts)
	t.Status.NodeCount = int32(len(result.Plan.Nodes))  //nolint:gosec // Far below 2^31.
	t.Status.ReleaseCount = int32(len(result.Verdicts)) //nolint:gosec // Far below 2^31.
	t.Status.ObservedGeneration = t.Generation
	t.Report(releasesResolved(result))
	recordPlan(t)
	e.trackRestore(t, result)
	e.reportWidening(previous, collected, result.Plan)

	if len(added) > 0 {
		if confirmed, err := e.propose(ctx, t, added); !confirmed {
			return collected, result, err
		}
	}
	t.Report(planned(result))
	return collected, result, nil
}

// newVersions returns the versions of next that the stored status does not yet protect
// from deletion.
func newVersions(t *v1alpha1.Target, published, next plan.Plan) map[plan.Source]bool {
	added := map[plan.Source]bool{}
	for _, n := range next.Nodes {
		added[n.Source] = true
	}
	for _, n := range published.Nodes {
		delete(added, n.Source)
	}
	if t.Status.Plan != nil && meta.IsStatusConditionTrue(t.Status.Conditions, v1alpha1.TypePlanned) {
		for _, n := range t.Status.Plan.Nodes {
			delete(added, plan.Source{Ref: objects.Resolve(n.ComponentVersionRef, t.Namespace), ManifestDigest: n.ManifestDigest})
		}
	}
	return added
}

// propose stores the plan and then checks its new versions without the cache. A deletion
// that starts after the check finds the stored plan and is blocked.
func (e *external) propose(ctx context.Context, t *v1alpha1.Target, versions map[plan.Source]bool) (bool, error) {
	t.Report(v1alpha1.False(v1alpha1.TypePlanned, v1alpha1.ReasonProposed, "checking that the new versions of the plan still exist"))
	if e.registry != nil {
		reportUnpublished(t, v1alpha1.ReasonWaitingForRender, "the plan has changed")
	}
	if err := e.statuses.UpdateIfChanged(ctx, t); err != nil {
		return false, err
	}
	for source := range versions {
		cv, err := rollout.Find[v1alpha1.ComponentVersion](ctx, e.live, source.Ref)
		if cv == nil || cv.DeletionTimestamp != nil || cv.Spec.ManifestDigest != source.ManifestDigest {
			return false, err
		}
	}
	return true, nil
}

// trackRestore ends the restore period once no published Release is missing.
func (e *external) trackRestore(t *v1alpha1.Target, result plan.Result) {
	switch stored := t.Status.Index; {
	case stored == nil || stored.RestoredAt == nil:
	case slices.ContainsFunc(result.Verdicts, func(v plan.Verdict) bool { return v.Reason == v1alpha1.ReasonAwaitingRestore }):
		e.wakeAt(t, stored.RestoredAt.Add(e.PruneDelay))
	case e.memo.header.TargetUID == string(t.UID) && !slices.ContainsFunc(result.Verdicts, func(v plan.Verdict) bool { return v.State == plan.KeptPrevious }):
		stored.RestoredAt = nil
	}
}

// reportWidening emits an event for each Release that starts to share a dependency
// which its own lock does not declare cluster-wide.
func (e *external) reportWidening(previous *v1alpha1.TargetPlan, collected *rollout.Collection, next plan.Plan) {
	type use struct{ release, component string }
	started := map[use]bool{}
	for _, n := range next.Nodes {
		for _, r := range n.Releases {
			started[use{r, n.Component}] = n.ClusterWide
		}
	}
	for _, n := range ptr.Deref(previous, v1alpha1.TargetPlan{}).Nodes {
		if n.ClusterWide {
			for _, r := range n.Releases {
				delete(started, use{r, n.Component})
			}
		}
	}
	for _, c := range collected.Input.Candidates {
		for _, locked := range c.Lock.Entries {
			if !locked.ClusterWide && started[use{c.Release.String(), locked.Component}] {
				e.recorder.Event(collected.Releases[c.Release], xpevent.Normal("ScopeWidened",
					locked.Component+" is installed once for the whole cluster, because another Release declares it cluster-wide"))
			}
		}
	}
}
