package rendertask

import (
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/core/catalog/artifact"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/render"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
)

// The cluster pulls a chart from the Registry that serves it, not from the render registry.
func TestChartInAnotherRegistry(t *testing.T) {
	request := objects.TaskRequest{
		Component: "app",
		Target:    &v1alpha1.Target{},
		Registry:  &v1alpha1.Registry{Spec: v1alpha1.RegistrySpec{Hostname: "render", PlainHTTP: true}},
		Version: &v1alpha1.ComponentVersion{Spec: v1alpha1.ComponentVersionSpec{
			Entrypoint: &v1alpha1.Entrypoint{ResourceName: "chart", Type: "helm"},
			Resources:  map[string]v1alpha1.ResourceAccess{"chart": {Helm: &v1alpha1.HelmResourceMetadata{ValuesTemplate: new("a: b")}}},
		}},
		Resources: map[string]objects.Location{"chart": {
			Image:    ocm.Image{Host: "charts", Repository: "app", Tag: "1.0.0", Digest: "sha256:1"},
			Registry: &v1alpha1.Registry{Spec: v1alpha1.RegistrySpec{TargetPullSecretName: "pull"}},
		}},
	}
	request.Target.Namespace, request.Target.Name = "clusters", strings.Repeat("a", 64) // Too long for a label.
	task, err := objects.NewTask(request)
	check.OK(t, err)
	j, err := newJob(task)
	check.OK(t, err)
	check.Equal(t, j.input.Entrypoint.Reference, "charts/app@sha256:1")
	check.Equal(t, j.input.Helm, render.Helm{Access: artifact.Access{PullSecret: "pull"}, ValuesTemplate: "a: b"})
	check.Equal(t, len(task.Labels[v1alpha1.LabelTarget]) <= 63, true)

	request.Registry.Spec.Hostname = "moved"
	moved, err := objects.NewTask(request)
	check.OK(t, err)
	if moved.Name == task.Name {
		t.Error("a task is immutable, so another render registry needs another name")
	}

	t.Log("A copied chart is pulled from below the prefix of the render registry, with its provider.")
	request.Target.Name, request.Registry.Spec = "edge", v1alpha1.RegistrySpec{Hostname: "render", RenderPrefix: "team", TargetProvider: "gcp"}
	request.Version.Spec.Resources["chart"] = v1alpha1.ResourceAccess{Access: v1alpha1.AccessLocalBlob}
	task, err = objects.NewTask(request)
	check.OK(t, err)
	j, err = newJob(task)
	check.OK(t, err)
	check.Equal(t, j.input.Helm, render.Helm{Access: artifact.Access{Provider: "gcp"}, Repository: "render/team/clusters/edge/charts/app"})
	check.Equal(t, j.chartRepository, "team/clusters/edge/charts/app")
}
