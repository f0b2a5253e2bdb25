package rendertask

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/catalog/rollout"
	"github.com/provider-finops/provider-finops/internal/clients/oci"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
	"github.com/provider-finops/provider-finops/internal/core/catalog/render"
)

const (
	notGranted = rollout.ReasonNotGranted

	maxRepositoryLength = 255
)

// A job is a task whose spec is consistent. Users can write tasks, so hosts and
// credentials come from Registry objects, never from the spec.
type job struct {
	render.Identity

	task  *v1alpha1.RenderTask
	input render.Input
	// chartRepository is empty unless the task copies a chart.
	chartRepository string
}

// newJob checks that a task writes only to the tag of its input, below the path of a
// Target in its own namespace.
func newJob(task *v1alpha1.RenderTask) (*job, error) {
	j := &job{Identity: objects.Identity(task), task: task}
	if err := json.Unmarshal(task.Spec.Input.Raw, &j.input); err != nil {
		return nil, problem.New(render.Failed, "invalid spec.input: %v", err)
	}
	_, hash, err := j.input.Canonical()
	if err != nil {
		return nil, problem.New(render.Failed, "invalid spec.input: %v", err)
	}
	for _, field := range []struct{ name, got, want string }{
		{"spec.targetRef.namespace", j.Target.Namespace, task.Namespace},
		{"spec.inputHash", task.Spec.InputHash, hash},
		{"spec.tag", task.Spec.Tag, render.Tag(hash)},
		{"spec.repository", task.Spec.Repository, render.Repository(j.Prefix, j.Target, j.input.Component)},
	} {
		if field.got != field.want {
			return nil, problem.New(render.Failed, "%s must be %q; delete this RenderTask and let a Release create it", field.name, field.want)
		}
	}
	path := task.Spec.Repository
	if j.input.CopiesChart() {
		j.chartRepository = render.ChartRepository(j.Prefix, j.Target, j.input.Component)
		path = j.chartRepository
	}
	if len(path) > maxRepositoryLength {
		return nil, problem.New(problem.PushFailed, "repository %q exceeds the limit of %d characters; shorten the name of the Target or of the component", path, maxRepositoryLength)
	}
	if image, _ := ocm.ParseImage("oci://host/" + path); image.Repository != path {
		return nil, problem.New(problem.PushFailed, "%q is not a valid repository name; rename the component", path)
	}
	return j, nil
}

// destination returns the client of the Target's render registry. If the Target is gone
// or has moved to another host or prefix, it uses the Registry to which the task was pushed.
func (e *external) destination(ctx context.Context, j *job) (*oci.Client, error) {
	target, err := rollout.Find[v1alpha1.Target](ctx, e.cache, j.Target)
	if err != nil {
		return nil, err
	}
	var candidates []v1alpha1.ObjectReference
	if target != nil {
		candidates = append(candidates, target.Spec.RenderRegistryRef)
	}
	recorded := j.task.Status.RegistryRef
	if recorded != nil {
		candidates = append(candidates, *recorded)
	}
	for _, candidate := range candidates {
		ref := objects.Resolve(candidate, j.Target.Namespace)
		granted, err := rollout.Granted(ctx, e.cache, catalog.Target, j.Target.Namespace, "Registry", ref.Namespace)
		if err != nil {
			return nil, err
		}
		registry, err := rollout.Find[v1alpha1.Registry](ctx, e.cache, ref)
		if err != nil {
			return nil, err
		}
		// The spec is immutable, so the prefix was checked when the Registry was recorded.
		checked := recorded != nil && ref == objects.Resolve(*recorded, j.Target.Namespace)
		if granted && registry != nil && registry.Spec.Hostname == j.Host && (checked || objects.RenderPrefix(registry) == j.Prefix) {
			j.task.Status.RegistryRef = &candidate
			return e.options.Registries.Client(ctx, registry)
		}
	}
	return nil, problem.New(notGranted, "spec.baseURL must be the host of a Registry that Target %s names in spec.renderRegistryRef and may use, "+
		"and spec.renderPrefix its prefix", j.Target)
}

// plannedTarget returns the Target if it deploys the task's ComponentVersion. Planning
// has checked the ReferenceGrants on the way from a Release to that version.
func (e *external) plannedTarget(ctx context.Context, j *job) (*v1alpha1.Target, error) {
	target, err := rollout.Find[v1alpha1.Target](ctx, e.cache, j.Target)
	if err != nil {
		return nil, err
	}
	if target == nil || !slices.Contains(objects.Consumer(target).Uses, j.ComponentVersion) {
		return nil, problem.New(notGranted, "ComponentVersion %s is not in the plan of Target %s; bind a Release that needs it", j.ComponentVersion, j.Target)
	}
	return target, nil
}
