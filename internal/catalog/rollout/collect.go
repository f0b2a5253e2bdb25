package rollout

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/plan"
	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
)

// PlanOptions configure [CollectPlan].
type PlanOptions struct {
	Now        time.Time
	PruneDelay time.Duration
	// Live is an uncached reader that confirms the removal of an incumbent. It is nil for
	// a preview, whose main reader is uncached.
	Live client.Reader
}

// A Collection is the input of one plan.
type Collection struct {
	Input plan.Input
	// Releases has the objects of the candidates, if they exist. They must not be modified.
	Releases map[catalog.Ref]*v1alpha1.Release
	// Withdrawing reports whether an incumbent was unbound or deleted.
	Withdrawing bool
	// Incomplete is the first failure to read the catalog. It holds only the Releases concerned.
	Incomplete error
}

type collector struct {
	Collection
	PlanOptions

	reader     client.Reader
	target     *v1alpha1.Target
	candidates map[catalog.Ref]plan.Candidate
	versions   map[catalog.Ref]*v1alpha1.ComponentVersion
}

// CollectPlan reads the input of the plan for target. The reader needs the field indexes of
// package objects.
func CollectPlan(ctx context.Context, reader client.Reader, target *v1alpha1.Target, o PlanOptions) (*Collection, error) {
	c := &collector{
		PlanOptions: o, reader: reader, target: target,
		candidates: map[catalog.Ref]plan.Candidate{}, versions: map[catalog.Ref]*v1alpha1.ComponentVersion{},
	}
	c.Releases = map[catalog.Ref]*v1alpha1.Release{}
	c.Input = plan.Input{Published: PublishedPlan(target), Versions: map[catalog.Ref]*snapshot.ComponentVersion{}, Now: o.Now, PruneDelay: o.PruneDelay}
	if err := c.Input.Published.Validate(); err != nil {
		return nil, fmt.Errorf("status.index is invalid: %w", err)
	}
	for _, n := range c.Input.Published.Nodes {
		c.version(ctx, n.Ref, n.Component)
	}

	var bindings v1alpha1.ReleaseBindingList
	if err := ListBy(ctx, reader, &bindings, objects.IndexTarget, objects.Ref(target).String()); err != nil {
		return nil, fmt.Errorf("cannot list ReleaseBindings: %w", err)
	}
	slices.SortFunc(bindings.Items, func(a, b v1alpha1.ReleaseBinding) int { return cmp.Compare(a.Name, b.Name) })
	for i := range bindings.Items {
		if err := c.add(ctx, &bindings.Items[i]); err != nil {
			return nil, err
		}
	}
	for _, r := range c.Input.Published.Releases {
		if _, bound := c.candidates[r.Ref]; bound {
			continue
		}
		if hold := c.confirmRemoval(ctx, r.Ref); hold != nil {
			c.candidates[r.Ref] = plan.Candidate{Release: r.Ref, Root: r.Root, Hold: hold}
		} else {
			c.Withdrawing = true
		}
	}
	c.Input.Candidates = slices.Collect(maps.Values(c.candidates))
	return &c.Collection, nil
}

// PreviewPlan returns what the controller would plan for target. It lists the unused nodes
// of the published index, because the controller's prune delay is not known.
func PreviewPlan(ctx context.Context, reader client.Reader, target *v1alpha1.Target, now time.Time) ([]v1alpha1.PlanNode, []v1alpha1.TargetRelease, error) {
	const indefinitely = 365 * 24 * time.Hour
	c, err := CollectPlan(ctx, reader, target, PlanOptions{Now: now, PruneDelay: indefinitely})
	if err != nil {
		return nil, nil, err
	}
	result := plan.Build(c.Input)
	return ToPlan(result.Plan).Nodes, c.ToReleases(result.Verdicts), c.Incomplete
}

// confirmRemoval returns nil if an incumbent without a binding may be uninstalled.
func (c *collector) confirmRemoval(ctx context.Context, ref catalog.Ref) *plan.Cause {
	live := c.Live
	if live == nil {
		live = c.reader
	}
	var bindings v1alpha1.ReleaseBindingList
	r, err := Find[v1alpha1.Release](ctx, live, ref)
	if r != nil {
		err = live.List(ctx, &bindings, client.InNamespace(ref.Namespace))
	}
	bound := slices.ContainsFunc(bindings.Items, func(b v1alpha1.ReleaseBinding) bool {
		return b.DeletionTimestamp == nil && b.Spec.ReleaseRef.Name == ref.Name && objects.Resolve(b.Spec.TargetRef, b.Namespace) == objects.Ref(c.target)
	})
	restored := c.target.Status.Index.RestoredAt
	switch {
	case err != nil:
		return c.unreadable(err)
	case r != nil && r.DeletionTimestamp != nil:
		return nil
	case bound:
		return &plan.Cause{Reason: v1alpha1.ReasonPlanPending, Message: "the Release or its ReleaseBinding is not in the controller's cache"}
	case restored != nil && c.Now.Before(restored.Add(c.PruneDelay)):
		return &plan.Cause{Reason: v1alpha1.ReasonAwaitingRestore, Message: "the Release is published but not bound; restore it before the prune delay ends, or it is uninstalled"}
	default:
		return nil
	}
}

func (c *collector) unreadable(err error) *plan.Cause {
	c.Incomplete = cmp.Or(c.Incomplete, err)
	return &plan.Cause{Reason: plan.NotResolved, Message: err.Error()}
}
