package rendertask

import (
	"context"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/rollout"
	"github.com/provider-finops/provider-finops/internal/clients/oci"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
	"github.com/provider-finops/provider-finops/internal/core/catalog/render"
)

// retryInterval applies to bad input. Other failures are retried with backoff.
const retryInterval = 10 * time.Minute

// A rejection records that a task's input cannot be rendered.
type rejection struct {
	at    time.Time
	cause *problem.Error
}

// Create renders and pushes. It is idempotent.
func (e *external) Create(ctx context.Context, task *v1alpha1.RenderTask) (managed.ExternalCreation, error) {
	start := e.options.Clock.Now()
	err := e.renderAndPush(ctx, task)
	renderSeconds.WithLabelValues(string(task.GetCondition(v1alpha1.TypeRendered).Reason)).Observe(e.options.Clock.Since(start).Seconds())
	return managed.ExternalCreation{}, err
}

// Update restores a tag that was overwritten.
func (e *external) Update(ctx context.Context, task *v1alpha1.RenderTask) (managed.ExternalUpdate, error) {
	_, err := e.Create(ctx, task)
	return managed.ExternalUpdate{}, err
}

func (e *external) renderAndPush(ctx context.Context, task *v1alpha1.RenderTask) error {
	j, err := newJob(task)
	if err != nil {
		e.reject(task, err)
		return nil
	}
	registry, err := e.destination(ctx, j)
	if err != nil {
		reportFailure(task, problem.PushFailed, err)
		return err
	}
	// The check must not keep an artifact of the first renderer from being restored.
	out, err := e.render(ctx, j, j.input.Renderer != render.FirstRenderer)
	if reason := problem.ReasonOf(err); reason == render.Failed || reason == render.UnsupportedEntrypoint {
		e.reject(task, err)
		return nil
	} else if err != nil {
		reportFailure(task, render.Failed, err)
		return err
	}
	if err := e.push(ctx, registry, j, out); err != nil {
		reportFailure(task, problem.PushFailed, err)
		return err
	}
	renderBytes.Observe(float64(out.Artifact.Size()))
	recordOutput(task, out)
	return nil
}

func (e *external) render(ctx context.Context, j *job, inspect bool) (*render.Output, error) {
	target, err := e.plannedTarget(ctx, j)
	if err != nil {
		return nil, err
	}
	renderer := rollout.Renderer{Reader: e.cache, Registries: e.options.Registries, RequireSignedLabels: e.options.RequireSignedLabels}
	if inspect {
		renderer.Charts = e.options.Charts
	}
	return renderer.Render(ctx, target, j.ComponentVersion, j.input)
}

// push also tags the chart, because registries collect untagged manifests as garbage.
func (e *external) push(ctx context.Context, registry *oci.Client, j *job, out *render.Output) error {
	defer e.lockRepository(j.task)()
	if out.Chart != nil {
		if err := registry.PushManifest(ctx, j.chartRepository, out.Chart.Manifest, out.Chart.Blobs, j.task.Spec.Tag); err != nil {
			return err
		}
	}
	return registry.PushManifest(ctx, j.task.Spec.Repository, out.Artifact.Manifest, out.Artifact.Blobs, j.task.Spec.Tag)
}

func (e *external) reject(task *v1alpha1.RenderTask, err error) {
	cause := problem.From(err)
	e.rejections.Add(task.UID, rejection{at: e.options.Clock.Now(), cause: cause})
	e.recorder.Event(task, event.Warning(event.Reason(cause.Reason), cause))
	reportFailure(task, cause.Reason, cause)
}
