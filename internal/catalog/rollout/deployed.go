package rollout

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/core/catalog/artifact"
	"github.com/provider-finops/provider-finops/internal/core/catalog/gate"
	"github.com/provider-finops/provider-finops/internal/core/catalog/images"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/render"
)

// deployed returns the published node that a planned one would upgrade in place, or nil.
func deployed(target *v1alpha1.Target, planned v1alpha1.PlanNode) *v1alpha1.PublishedNode {
	if target.Status.Index == nil {
		return nil
	}
	for i := range target.Status.Index.Nodes {
		if p := &target.Status.Index.Nodes[i]; p.Name == planned.Name && p.Namespace == planned.Namespace && p.ArtifactDigest != "" {
			return p
		}
	}
	return nil
}

// helmReleaseName returns the name of the Helm release of a published node, if it has one.
func helmReleaseName(p *v1alpha1.PublishedNode) string {
	switch {
	case p == nil:
		return ""
	case p.Renderer == "":
		return artifact.Name(p.Component)
	}
	return p.ReleaseName
}

// nameRelease chooses the name of a chart's Helm release. A deployed name never changes,
// because Flux would uninstall the release with its data.
func (g *Gate) nameRelease(ctx context.Context, target *v1alpha1.Target, planned v1alpha1.PlanNode, chosen string, n *Node) error {
	current := helmReleaseName(deployed(target, planned))
	n.ReleaseName = cmp.Or(current, chosen, render.ReleaseName(planned.Component))
	if current != "" && chosen != "" && chosen != current {
		n.Warnings = append(n.Warnings, fmt.Sprintf("spec.releaseName is ignored, because the Helm release is deployed as %s; to reinstall it, unbind the Release and bind it again", current))
	}
	if current != "" {
		return nil
	}
	other, err := g.namedAlike(ctx, target, planned, n.ReleaseName, chosen != "")
	if other != "" {
		n.blockf(gate.Unrenderable, "the Helm release name %s is taken by %s in namespace %s; choose another spec.releaseName", n.ReleaseName, other, planned.Namespace)
	}
	return err
}

// namedAlike returns a component of the same namespace that has a better claim to a name:
// it is published, has the name by default, or comes first in the plan.
func (g *Gate) namedAlike(ctx context.Context, target *v1alpha1.Target, planned v1alpha1.PlanNode, name string, chosen bool) (string, error) {
	if index := target.Status.Index; index != nil {
		for i := range index.Nodes {
			if p := &index.Nodes[i]; p.Namespace == planned.Namespace && p.Name != planned.Name && p.ArtifactDigest != "" && helmReleaseName(p) == name {
				return p.Component, nil
			}
		}
	}
	if !chosen || target.Status.Plan == nil {
		return "", nil
	}
	for _, other := range target.Status.Plan.Nodes {
		if other.Namespace != planned.Namespace || other.ID == planned.ID || helmReleaseName(deployed(target, other)) != "" {
			continue
		}
		taken := render.ReleaseName(other.Component) == name
		if !taken && other.Instance != "" && other.ID < planned.ID {
			var err error
			if taken, err = g.anyRelease(ctx, other, func(r *v1alpha1.Release) bool { return r.Spec.ReleaseName == name }); err != nil {
				return "", err
			}
		}
		if taken {
			return other.Component, nil
		}
	}
	return "", nil
}

// keepRedirects blocks a node if an image that its published artifact pulls from the mirror
// is now missing. Rendered under an exception, it would roll the pods to the outside image.
func (g *Gate) keepRedirects(ctx context.Context, request objects.TaskRequest, planned v1alpha1.PlanNode, n *Node) error {
	p := deployed(request.Target, planned)
	if p == nil || p.Version != planned.Version || p.ManifestDigest != planned.ManifestDigest ||
		!slices.ContainsFunc(request.Images, func(d images.Declared) bool { return d.Missing }) {
		return nil
	}
	task, err := g.taskOf(ctx, request.Target, p.ArtifactDigest)
	if task == nil {
		return err
	}
	var in render.Input
	if err := json.Unmarshal(task.Spec.Input.Raw, &in); err != nil {
		return fmt.Errorf("invalid input of RenderTask %s: %w", task.Name, err)
	}
	report := reportOf(task)
	// A values template can put an image where the report does not list it.
	unlisted := task.Status.Images == nil || report.Error != "" || in.Helm.Templated || in.Helm.ValuesTemplate != ""
	for _, old := range locatedImages(in, request.Version) {
		missing := slices.ContainsFunc(request.Images, func(d images.Declared) bool { return d.Resource == old.Resource && d.Missing })
		if missing && !old.Missing && (unlisted || slices.ContainsFunc(report.Uses, func(u images.Use) bool { return old.Serves(u.Pulls) })) {
			n.blockf(gate.ArtifactMissing, "resource %s: %s is deployed, so no exception applies, but it is in no Registry that is bound to the Target; "+
				"transfer it again or restore the RegistryBinding", old.Resource, old.Location())
		}
	}
	return nil
}

// locatedImages returns the declared images of an input. One of the first renderer has only
// their locations, which its version completes.
func locatedImages(in render.Input, cv *v1alpha1.ComponentVersion) (set images.Set) {
	if in.Renderer != render.FirstRenderer {
		return in.Declared
	}
	_, own := ownRepository(cv)
	for _, name := range slices.Sorted(maps.Keys(in.Images)) {
		source, invalid := imageOf(cv.Spec.Resources[name])
		if at, err := ocm.ParseImage("oci://" + in.Images[name]); err == nil && invalid == nil {
			set = append(set, images.Declared{
				Resource: name, Host: source.Host, Repository: source.Repository, Tag: source.Tag, Digest: at.Digest,
				Mirror: at.Host, Copy: source.Host == at.Host, Prefix: own.SubPath,
			})
		}
	}
	return set
}

// keepFirstRenderer makes n the published artifact of the first renderer, and reports
// whether it did. That artifact stays until its input changes, so that an upgrade of the
// provider rolls nothing. Its faults are reported, but do not withhold it from the index.
func (g *Gate) keepFirstRenderer(ctx context.Context, request objects.TaskRequest, planned v1alpha1.PlanNode, n *Node) (bool, error) {
	p := deployed(request.Target, planned)
	if p == nil || p.Renderer != "" || p.Version != planned.Version || p.ManifestDigest != planned.ManifestDigest {
		return false, nil
	}
	var old Node
	request.FirstRenderer = true
	if err := g.findTask(ctx, request, &old); err != nil {
		return false, err
	}
	if old.Desired == nil {
		return false, nil
	}
	if same, err := g.mayProduce(ctx, request.Target, &old, p.ArtifactDigest); !same {
		return false, err
	}
	g.verify(&old, request.Images, reportOf(old.Task))
	if len(old.faults) > 0 || old.Failure != "" {
		again, err := g.anyRelease(ctx, planned, func(r *v1alpha1.Release) bool { return r.Annotations[v1alpha1.AnnotationRenderAgain] == "true" })
		if err != nil {
			return false, err
		}
		if again {
			return false, nil
		}
	}
	for i, f := range old.faults {
		if f.Reason == gate.ImageNotRedirected {
			old.faults[i].Message = fmt.Sprintf("an earlier release of the provider rendered it; annotate the Release with %s=true to replace the artifact: %s", v1alpha1.AnnotationRenderAgain, f.Message)
		}
	}
	n.Unchecked = whyUnverified(&old)
	n.faults = append(n.faults, old.faults...)
	n.Warnings = append(n.Warnings, old.Warnings...)
	n.Desired = old.Desired
	n.Task = old.Task
	n.Failure = old.Failure
	n.ReleaseName = ""
	return true, nil
}

// whyUnverified returns the error that keeps a task from listing its images, if any.
func whyUnverified(n *Node) string {
	if !n.Unverified() {
		return ""
	}
	if c := meta.FindStatusCondition(n.Task.Status.Conditions, v1alpha1.TypeSynced); c != nil && c.Status == metav1.ConditionFalse {
		return gate.Truncate("the images were not checked: " + c.Message)
	}
	return ""
}

// mayProduce reports whether the desired task has, or can have, an artifact. After a
// restore without RenderTasks, only rendering tells.
func (g *Gate) mayProduce(ctx context.Context, target *v1alpha1.Target, n *Node, digest string) (bool, error) {
	if n.Digest() != "" {
		return n.Digest() == digest, nil
	}
	task, err := g.taskOf(ctx, target, digest)
	if err != nil {
		return false, err
	}
	return task == nil || task.Spec.InputHash == n.Desired.Spec.InputHash, nil
}

// taskOf returns the task that rendered an artifact, or nil.
func (g *Gate) taskOf(ctx context.Context, target *v1alpha1.Target, digest string) (found *v1alpha1.RenderTask, _ error) {
	var tasks v1alpha1.RenderTaskList
	if err := ListBy(ctx, g.Reader, &tasks, objects.IndexTarget, objects.Ref(target).String()); err != nil {
		return nil, err
	}
	for i := range tasks.Items {
		if task := &tasks.Items[i]; task.Namespace == target.Namespace && task.Status.Artifact != nil && task.Status.Artifact.Digest == digest {
			found = task
		}
	}
	return found, nil
}
