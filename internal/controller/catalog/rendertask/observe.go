package rendertask

import (
	"context"
	"errors"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/charts"
	"github.com/provider-finops/provider-finops/internal/catalog/rollout"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
	"github.com/provider-finops/provider-finops/internal/core/catalog/render"
)

// Observe compares the registry with the recorded digests. A registry that does not
// answer leaves a rendered task ready.
func (e *external) Observe(ctx context.Context, task *v1alpha1.RenderTask) (managed.ExternalObservation, error) {
	if task.DeletionTimestamp != nil {
		return managed.ExternalObservation{ResourceExists: !cleanedUp(task)}, nil
	}
	if delay := e.retryDelay(task); delay > 0 {
		e.requeue.After(task, delay)
		return managed.ExternalObservation{ResourceExists: true, ResourceUpToDate: true}, nil
	}
	if task.Status.Artifact == nil {
		// Only rendering tells whether an existing tag has the right content.
		return managed.ExternalObservation{}, nil
	}
	digest, err := e.resolve(ctx, task)
	if problem.ReasonOf(err) == problem.NotFound {
		task.Report(v1alpha1.False(v1alpha1.TypeReady, v1alpha1.ReasonCreating, "the artifact is missing from the registry"))
		return managed.ExternalObservation{}, nil
	} else if err != nil {
		return managed.ExternalObservation{}, err
	}
	upToDate := digest == task.Status.Artifact.Digest
	if upToDate {
		reportRendered(task)
		if err := e.listImages(ctx, task); err != nil {
			return managed.ExternalObservation{}, err
		}
	}
	return managed.ExternalObservation{ResourceExists: true, ResourceUpToDate: upToDate}, nil
}

// listImages adds the images to a task of the first renderer, without changing its artifact.
func (e *external) listImages(ctx context.Context, task *v1alpha1.RenderTask) error {
	if task.Status.Images != nil {
		return nil
	}
	j, err := newJob(task)
	if err != nil {
		return err
	}
	out, err := e.render(ctx, j, true)
	switch reason := problem.ReasonOf(err); {
	case err == nil:
		task.Status.Images = rollout.ToImages(out.Images)
	case reason == notGranted: // The version has left the plan, or its registry is not bound.
	case reason == render.Failed && !errors.Is(err, charts.ErrTimeout):
		task.Status.Images = &v1alpha1.RenderedImages{Error: err.Error()}
	default:
		return err
	}
	return nil
}

// resolve returns the digest of the task's tag. It fails with NotFound if the tag or the
// copied chart is missing.
func (e *external) resolve(ctx context.Context, task *v1alpha1.RenderTask) (string, error) {
	j, err := newJob(task)
	if err != nil {
		return "", err
	}
	registry, err := e.destination(ctx, j)
	if err != nil {
		return "", err
	}
	if task.Status.ChartDigest != "" {
		if _, err := registry.ResolveForPush(ctx, j.chartRepository, task.Status.ChartDigest); err != nil {
			return "", err
		}
	}
	return registry.ResolveForPush(ctx, task.Spec.Repository, task.Spec.Tag)
}

// retryDelay returns how long a task with bad input still waits. It also reports the
// failure again, in case the status update was lost.
func (e *external) retryDelay(task *v1alpha1.RenderTask) time.Duration {
	value, _ := e.rejections.Get(task.UID)
	last, ok := value.(rejection)
	if !ok {
		return 0
	}
	delay := retryInterval - e.options.Clock.Since(last.at)
	if delay > 0 {
		reportFailure(task, last.cause.Reason, last.cause)
	}
	return delay
}
