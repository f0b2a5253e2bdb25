package rendertask

import (
	"context"
	"errors"
	"fmt"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/catalog/rollout"
	"github.com/provider-finops/provider-finops/internal/clients/oci"
	"github.com/provider-finops/provider-finops/internal/core/catalog/index"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

const eventArtifactKept event.Reason = "ArtifactKept"

var (
	errIndexRemains = errors.New("an index that no Target reports is still published and may refer to it")
	// errIndexChanging is retried like a failed request.
	errIndexChanging = errors.New("the Target has not finished updating or deleting its index")
)

// Delete removes what nothing else uses from the registry. It gives up if retrying cannot
// help or the withdraw timeout has passed, so that a namespace can always be deleted.
func (e *external) Delete(ctx context.Context, task *v1alpha1.RenderTask) (managed.ExternalDelete, error) {
	task.Report(v1alpha1.False(v1alpha1.TypeReady, v1alpha1.ReasonDeleting, ""))
	if err := e.deleteArtifacts(ctx, task); err != nil {
		transient := problem.ReasonOf(err) == problem.RegistryUnreachable && !errors.Is(err, oci.ErrDeleteRefused) && !errors.Is(err, errIndexRemains)
		if transient && e.options.Clock.Since(task.DeletionTimestamp.Time) < e.options.WithdrawTimeout {
			return managed.ExternalDelete{}, err
		}
		if task.Status.Artifact != nil {
			e.recorder.Event(task, event.Normal(eventArtifactKept, fmt.Sprintf("%s stays in the registry: %v", task.Status.Artifact.Reference, err)))
		}
	}
	e.rejections.Remove(task.UID)
	task.Report(v1alpha1.False(v1alpha1.TypeRendered, v1alpha1.ReasonDeleting, ""))
	return managed.ExternalDelete{}, nil
}

func (e *external) deleteArtifacts(ctx context.Context, task *v1alpha1.RenderTask) error {
	j, err := newJob(task)
	if err != nil {
		return err
	}
	registry, err := e.destination(ctx, j)
	if err != nil {
		return err
	}
	defer e.lockRepository(task)()
	used := usage{digests: map[string]bool{}}
	if err := e.addPublished(ctx, registry, j, &used); err != nil {
		return err
	}
	if err := e.addOtherTasks(ctx, j, &used); err != nil {
		return err
	}
	if used.tag {
		return nil
	}
	if err := used.deleteUnused(ctx, registry, task.Spec.Repository, task.Spec.Tag, digestOf(task)); err != nil {
		return err
	}
	if j.chartRepository == "" || used.chart {
		return nil
	}
	return used.deleteUnused(ctx, registry, j.chartRepository, task.Spec.Tag, task.Status.ChartDigest)
}

// usage says which content of a task is still needed.
type usage struct {
	digests map[string]bool
	// tag and chart cover users whose digests are not known.
	tag, chart bool
}

// addPublished adds what the cluster can still pull: the content of the Target's index.
func (e *external) addPublished(ctx context.Context, registry *oci.Client, j *job, used *usage) error {
	target, err := rollout.Find[v1alpha1.Target](ctx, e.live, j.Target)
	if err != nil {
		return err
	}
	var reported v1alpha1.TargetIndex
	if target != nil && target.Status.Index != nil {
		if target.DeletionTimestamp != nil {
			return errIndexChanging
		}
		reported = *target.Status.Index
	}
	current, err := registry.Resolve(ctx, index.Repository(j.Prefix, j.Target), index.CurrentTag)
	for _, node := range reported.Nodes {
		// After a move, the index lists the same digests at another location. If the index
		// is here too, that location may be this one under another host name.
		if current == reported.Digest || node.ArtifactRepository == j.Host+"/"+j.task.Spec.Repository {
			used.digests[node.ArtifactDigest] = true
			used.chart = used.chart || objects.Resolve(node.ComponentVersionRef, j.Target.Namespace) == j.ComponentVersion
		}
	}
	switch {
	case err != nil || current == reported.Digest:
		return ignoreNotFound(err)
	case reported.Reference == index.Reference(j.Host, j.Prefix, j.Target):
		return errIndexChanging
	default: // The Target is gone, has lost its status or has moved its index.
		return errIndexRemains
	}
}

// addOtherTasks can use the cache: a task that is missing from it has pushed nothing yet.
func (e *external) addOtherTasks(ctx context.Context, j *job, used *usage) error {
	var tasks v1alpha1.RenderTaskList
	if err := rollout.ListBy(ctx, e.cache, &tasks, objects.IndexTarget, j.Target.String()); err != nil {
		return err
	}
	for i := range tasks.Items {
		other := &tasks.Items[i]
		if other.DeletionTimestamp != nil || other.Namespace != j.task.Namespace || other.Spec.BaseURL != j.Host || other.Spec.Repository != j.task.Spec.Repository {
			continue
		}
		used.digests[digestOf(other)] = true
		used.digests[other.Status.ChartDigest] = true
		used.tag = used.tag || other.Spec.Tag == j.task.Spec.Tag
		used.chart = used.chart || other.Status.Artifact == nil
	}
	return nil
}

// deleteUnused deletes a manifest with all its tags. digest is empty if the controller
// stopped between the push and the status update.
func (u *usage) deleteUnused(ctx context.Context, registry *oci.Client, repository, tag, digest string) (err error) {
	if digest == "" {
		if digest, err = registry.Resolve(ctx, repository, tag); err != nil {
			return ignoreNotFound(err)
		}
	}
	if u.digests[digest] {
		return nil
	}
	return registry.Delete(ctx, repository, digest, tag)
}

func digestOf(task *v1alpha1.RenderTask) string {
	if task.Status.Artifact == nil {
		return ""
	}
	return task.Status.Artifact.Digest
}

func ignoreNotFound(err error) error {
	if problem.ReasonOf(err) == problem.NotFound {
		return nil
	}
	return err
}
