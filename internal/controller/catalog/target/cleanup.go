package target

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/catalog/rollout"
)

// taskRetention is how long an unused RenderTask is kept. A cluster may still be
// applying the previous index.
const taskRetention = 10 * time.Minute

// deleteUnusedTasks deletes the RenderTasks that neither the plan nor a published
// index has used for taskRetention. A restart begins that period again.
func (e *external) deleteUnusedTasks(ctx context.Context, t *v1alpha1.Target, nodes map[string]*rollout.Node) error {
	tasks, err := e.tasks(ctx, t)
	if err != nil {
		return err
	}
	if !allows(t, xpv2.ManagementActionDelete) {
		return nil
	}
	inUse := usedBy(t, nodes)
	unused := map[types.UID]time.Time{}
	for i := range tasks {
		task := &tasks[i]
		if task.DeletionTimestamp != nil || inUse(task) {
			continue
		}
		unused[task.UID] = cmp.Or(e.memo.unusedSince[task.UID], e.now)
		if due := unused[task.UID].Add(taskRetention); e.now.Before(due) {
			e.wakeAt(t, due)
		} else if err := e.deleteTask(ctx, task); err != nil {
			return err
		}
	}
	e.memo.unusedSince = unused
	return nil
}

// An artifactKey identifies a manifest. The repository includes the host.
type artifactKey struct{ repository, digest string }

func usedBy(t *v1alpha1.Target, nodes map[string]*rollout.Node) func(*v1alpha1.RenderTask) bool {
	type identity struct{ version, instance string }
	type publication struct{ repository, version string }
	names := map[string]bool{}
	artifacts := map[artifactKey]bool{}
	undecided := map[identity]bool{}
	published := map[publication]bool{}
	for _, n := range t.Status.Plan.Nodes {
		switch state := nodes[n.ID]; {
		case state == nil:
		case state.Desired != nil:
			names[state.Desired.Name] = true
		default: // The current input is unknown, so any task of the node may have it.
			undecided[identity{n.ComponentVersionRef.Name, n.Instance}] = true
		}
	}
	for _, n := range ptr.Deref(t.Status.Index, v1alpha1.TargetIndex{}).Nodes {
		artifacts[artifactKey{n.ArtifactRepository, n.ArtifactDigest}] = true
		published[publication{n.ArtifactRepository, n.ComponentVersionRef.Name}] = true
	}
	return func(task *v1alpha1.RenderTask) bool {
		version := task.Spec.ComponentVersionRef.Name
		repository := task.Spec.BaseURL + "/" + task.Spec.Repository
		switch {
		case names[task.Name] || undecided[identity{version, task.Spec.Instance}]:
			return true
		case slices.ContainsFunc(t.Status.FormerIndexes, func(f v1alpha1.FormerIndex) bool { return f.Reference == indexOf(task) }):
			return true
		case task.Status.Artifact == nil: // A restored task may own a published artifact.
			return published[publication{repository, version}]
		default:
			return artifacts[artifactKey{repository, task.Status.Artifact.Digest}]
		}
	}
}

// tasks returns the RenderTasks of t.
func (e *external) tasks(ctx context.Context, t *v1alpha1.Target) ([]v1alpha1.RenderTask, error) {
	var list v1alpha1.RenderTaskList
	if err := rollout.ListBy(ctx, e.cached, &list, objects.IndexTarget, objects.Ref(t).String()); err != nil {
		return nil, fmt.Errorf("cannot list RenderTasks: %w", err)
	}
	return slices.DeleteFunc(list.Items, func(task v1alpha1.RenderTask) bool { return task.Namespace != t.Namespace }), nil
}

func (e *external) deleteTask(ctx context.Context, task *v1alpha1.RenderTask) error {
	return client.IgnoreNotFound(e.cached.Delete(ctx, task.DeepCopy(), client.Preconditions{UID: &task.UID}))
}
