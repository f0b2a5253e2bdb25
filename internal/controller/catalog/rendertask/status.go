package rendertask

import (
	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/rollout"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
	"github.com/provider-finops/provider-finops/internal/core/catalog/render"
)

func recordOutput(task *v1alpha1.RenderTask, out *render.Output) {
	status := &task.Status
	repository := task.Spec.BaseURL + "/" + task.Spec.Repository
	status.ChartURL = "oci://" + repository + ":" + task.Spec.Tag
	status.Artifact = &v1alpha1.RenderedArtifact{
		Reference: repository + "@" + out.Artifact.Digest(), Digest: out.Artifact.Digest(),
		Size: out.Artifact.Size(), MediaType: out.Artifact.Manifest.MediaType,
	}
	if out.Chart != nil {
		status.ChartDigest = out.Chart.Digest()
	}
	status.Namespaces = &v1alpha1.RenderedNamespaces{Named: out.Namespaces.Named}
	for _, declared := range out.Namespaces.Declared {
		status.Namespaces.Declared = append(status.Namespaces.Declared, v1alpha1.DeclaredNamespace(declared))
	}
	if out.Images != nil {
		status.Images = rollout.ToImages(out.Images)
	}
	reportRendered(task)
}

func reportRendered(task *v1alpha1.RenderTask) {
	task.Report(v1alpha1.True(v1alpha1.TypeRendered, v1alpha1.ReasonRendered, ""), v1alpha1.True(v1alpha1.TypeReady, v1alpha1.ReasonAvailable, ""))
}

func reportFailure(task *v1alpha1.RenderTask, reason problem.Reason, err error) {
	task.Report(v1alpha1.False(v1alpha1.TypeRendered, string(reason), err.Error()), v1alpha1.False(v1alpha1.TypeReady, v1alpha1.ReasonUnavailable, err.Error()))
}

// cleanedUp reports whether Delete has finished. The registry cannot tell, because an
// artifact can outlive its task.
func cleanedUp(task *v1alpha1.RenderTask) bool {
	return task.GetCondition(v1alpha1.TypeRendered).Reason == v1alpha1.ReasonDeleting
}
