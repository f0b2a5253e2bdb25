package target

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/catalog/registries/preflight"
	"github.com/provider-finops/provider-finops/internal/catalog/rollout"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/gate"
	"github.com/provider-finops/provider-finops/internal/core/catalog/plan"
)

// decide sets e.next and reports whether it must be pushed.
func (e *external) decide(ctx context.Context, t *v1alpha1.Target, collected *rollout.Collection, result plan.Result) (bool, error) {
	used := slices.DeleteFunc(slices.Clone(t.Status.Plan.Nodes), func(n v1alpha1.PlanNode) bool { return len(n.Releases) == 0 })
	nodes, err := e.gate.Evaluate(ctx, t, used)
	if err != nil {
		return false, err
	}
	if err := e.deleteUnusedTasks(ctx, t, nodes); err != nil {
		return false, err
	}
	for _, n := range nodes {
		if n.Unknown != nil { // No watch reports that a registry answers again.
			e.wakeAt(t, e.now.Add(preflight.FailureTTL))
		}
	}
	t.Report(registryResolved)
	e.waitingSince = cmp.Or(t.Status.WaitingSince, e.timestamp())
	ready := readyArtifacts(nodes)
	published := collected.Input.Published
	for e.selectNext(t, collected, result, ready, e.failedReleases(ctx, used, nodes)) {
		if !mayPush(t) {
			reportUnpublished(t, v1alpha1.ReasonObserveOnly, "spec.managementPolicies does not allow publishing")
			return false, nil
		}
		lost, err := e.findLostArtifact(ctx, published, nodes)
		if err != nil {
			return false, e.registryFailed(t, err)
		}
		if lost == nil {
			return true, e.storePlan(ctx, t)
		}
		count := len(ready)
		maps.DeleteFunc(ready, func(_ string, a plan.Artifact) bool { return a.Digest == lost.Digest })
		if len(ready) == count {
			return false, e.registryFailed(t, fmt.Errorf("%s@%s is no longer in the registry; waiting for its RenderTask to push it again", lost.Repository, lost.Digest))
		}
	}
	if e.intact {
		// A new lock that selects the same nodes needs no new index.
		rollout.SetPublished(t.Status.Index, e.next)
	}
	if !mayPush(t) && len(e.waiting) > 0 {
		reportUnpublished(t, v1alpha1.ReasonObserveOnly, "spec.managementPolicies does not allow publishing")
	} else {
		reportPublished(t, e.waiting)
	}
	return false, nil
}

// storePlan writes the status before a push if that is needed. A Release's finalizer
// relies on the stored status naming it, and a status that is two indexes behind would
// look like a restored backup.
func (e *external) storePlan(ctx context.Context, t *v1alpha1.Target) error {
	known := map[catalog.Ref]bool{}
	for _, r := range rollout.PublishedPlan(t).Releases {
		known[r.Ref] = true
	}
	restoring := e.restored || (t.Status.Index != nil && t.Status.Index.RestoredAt != nil)
	if restoring || slices.ContainsFunc(e.next.Releases, func(r plan.Release) bool { return !known[r.Ref] }) {
		return e.statuses.UpdateIfChanged(ctx, t)
	}
	return nil
}

func readyArtifacts(nodes map[string]*rollout.Node) map[string]plan.Artifact {
	ready := map[string]plan.Artifact{}
	for id, n := range nodes {
		switch {
		case !n.Ready():
		case n.Aggregate:
			ready[id] = plan.Artifact{}
		default:
			ready[id] = n.Artifact()
		}
	}
	return ready
}

// failedReleases returns the Releases that need a node which is known not to render.
func (e *external) failedReleases(ctx context.Context, planned []v1alpha1.PlanNode, nodes map[string]*rollout.Node) sets.Set[string] {
	failed := sets.New[string]()
	for _, p := range planned {
		n := nodes[p.ID]
		failed.Insert(e.gate.Refusing(ctx, p, n)...)
		// NotResolved also shows between the two writes that update a lock.
		blocked := slices.ContainsFunc(n.Findings, func(f gate.Finding) bool { return f.Reason != gate.NotResolved })
		// A task that could not reach a registry is not synced, and is retried at once.
		retried := n.Task != nil && meta.IsStatusConditionFalse(n.Task.Status.Conditions, string(xpv2.TypeSynced))
		if blocked || n.Failure != "" && !retried {
			failed.Insert(p.Releases...)
		}
	}
	return failed
}

// selectNext applies the publish grace period, which failed Releases do not get, and reports
// whether the registry differs from the result.
func (e *external) selectNext(t *v1alpha1.Target, collected *rollout.Collection, result plan.Result, ready map[string]plan.Artifact, failed sets.Set[string]) bool {
	published := collected.Input.Published
	e.next, e.waiting = plan.Publishable(collected.Input, result, ready)
	t.Status.WaitingSince = nil
	if len(e.waiting) > 0 {
		t.Status.WaitingSince = e.waitingSince
		e.wakeAt(t, e.now.Add(recheck))
		// A withdrawal does not wait: a deleted Release is billed until it is withdrawn.
		if end := e.waitingSince.Add(e.PublishGrace); e.now.Before(end) && !collected.Withdrawing && !failed.HasAll(e.waiting...) {
			e.wakeAt(t, end)
			e.next = published
			return !e.intact && t.Status.Index != nil && t.Status.Index.Reference == e.reference()
		}
	}
	e.wakeAt(t, e.next.NextPrune(e.PruneDelay))
	return !e.intact || !e.next.SameNodes(published) || e.memo.header.Settings != e.settings(t) || e.memo.header.TargetUID != string(t.UID)
}

// findLostArtifact returns an artifact of e.next that is missing or about to be deleted,
// or nil. It trusts the artifacts of an intact index.
func (e *external) findLostArtifact(ctx context.Context, published plan.Plan, nodes map[string]*rollout.Node) (lost *plan.Artifact, err error) {
	checked := map[artifactKey]bool{}
	for _, n := range published.Nodes {
		checked[artifactKey{n.Artifact.Repository, n.Artifact.Digest}] = e.intact
	}
	for _, n := range e.next.Nodes {
		a := n.Artifact
		key := artifactKey{a.Repository, a.Digest}
		repository, here := strings.CutPrefix(a.Repository, e.registry.Spec.Hostname+"/")
		if !here || checked[key] {
			continue
		}
		checked[key] = true
		if state := nodes[n.ID]; state != nil && state.Digest() == a.Digest {
			task, err := rollout.Find[v1alpha1.RenderTask](ctx, e.live, objects.Ref(state.Task))
			if task == nil || task.DeletionTimestamp != nil {
				return &a, err
			}
		}
		if _, err = e.client.Resolve(ctx, repository, a.Digest); err != nil {
			lost = &a
			break
		}
	}
	return lost, ignoreNotFound(err)
}

func mayPush(t *v1alpha1.Target) bool {
	if t.Status.Index == nil {
		return allows(t, xpv2.ManagementActionCreate)
	}
	return allows(t, xpv2.ManagementActionUpdate)
}

func allows(t *v1alpha1.Target, action xpv2.ManagementAction) bool {
	return slices.Contains(t.Spec.ManagementPolicies, xpv2.ManagementActionAll) || slices.Contains(t.Spec.ManagementPolicies, action)
}
