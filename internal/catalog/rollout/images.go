package rollout

import (
	"cmp"
	"context"
	"slices"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/catalog/gate"
	"github.com/provider-finops/provider-finops/internal/core/catalog/images"
)

// ImageFindings returns the faults that a Release with these exceptions must report.
func (n *Node) ImageFindings(exceptions images.Exceptions) (findings []gate.Finding) {
	for _, f := range exceptions.Remaining(n.faults) {
		if len(f.Images) == 0 {
			f.Message += `; to deploy it unchecked, add "*" to spec.imageExceptions of the Release`
		} else {
			f.Message += ", or list it in spec.imageExceptions of the Release"
		}
		findings = append(findings, f.Finding)
	}
	return findings
}

// Unverified reports whether the node is rendered, but its images are not listed yet.
func (n *Node) Unverified() bool { return n.Digest() != "" && n.Task.Status.Images == nil }

// verify records the faults of the rendered images.
func (g *Gate) verify(n *Node, declared images.Set, report images.Report) {
	faults, warnings := declared.Verify(report)
	if i := slices.IndexFunc(report.Uses, func(u images.Use) bool { return u.Hook && u.Pulls != u.Image }); i >= 0 {
		n.Warnings = append(n.Warnings, report.Uses[i].String()+" is in a hook, so the HelmRelease has postRenderStrategy, which Flux before 2.9 rejects; "+
			"for an older Flux, set the image with a values template or spec.values")
	}
	for _, f := range faults {
		if !g.Strict && f.Reason != gate.ArtifactMissing {
			warnings = append(warnings, f.Message)
		} else {
			n.faults = append(n.faults, f)
		}
	}
	n.Warnings = append(n.Warnings, warnings...)
}

// excepted reports whether some Release may deploy the node despite its faults.
func (g *Gate) excepted(ctx context.Context, planned v1alpha1.PlanNode, faults []images.Fault) (bool, error) {
	if len(faults) == 0 {
		return true, nil
	}
	return g.anyRelease(ctx, planned, func(r *v1alpha1.Release) bool {
		return len(images.Exceptions(r.Spec.ImageExceptions).Remaining(faults)) == 0
	})
}

// Refusing returns the Releases that the images of a node block.
func (g *Gate) Refusing(ctx context.Context, planned v1alpha1.PlanNode, n *Node) (names []string) {
	if n.withheld {
		return planned.Releases
	}
	if len(n.faults) == 0 {
		return nil
	}
	for _, name := range planned.Releases {
		own := v1alpha1.PlanNode{Instance: cmp.Or(planned.Instance, name)}
		if excepted, err := g.excepted(ctx, own, n.faults); err == nil && !excepted {
			names = append(names, name)
		}
	}
	return names
}

// anyRelease tests the Release that configures a node or, without one, those that need it.
func (g *Gate) anyRelease(ctx context.Context, planned v1alpha1.PlanNode, test func(*v1alpha1.Release) bool) (bool, error) {
	names := planned.Releases
	if planned.Instance != "" {
		names = []string{planned.Instance}
	}
	for _, name := range names {
		release, err := Find[v1alpha1.Release](ctx, g.Reader, ParseRef(name))
		if err != nil {
			return false, err
		}
		if release != nil && test(release) {
			return true, nil
		}
	}
	return false, nil
}

// ToImages returns the status of a RenderTask for a report, which may be nil.
func ToImages(report *images.Report) *v1alpha1.RenderedImages {
	if report == nil {
		return nil
	}
	status := &v1alpha1.RenderedImages{Warnings: slices.Clone(report.Warnings), Error: report.Error}
	for _, use := range report.Uses {
		status.Uses = append(status.Uses, v1alpha1.ImageUse(use))
	}
	return status
}

// reportOf reverses ToImages for a task, which may be nil.
func reportOf(task *v1alpha1.RenderTask) (report images.Report) {
	if task == nil || task.Status.Images == nil {
		return report
	}
	report.Warnings = task.Status.Images.Warnings
	report.Error = task.Status.Images.Error
	for _, use := range task.Status.Images.Uses {
		report.Uses = append(report.Uses, images.Use(use))
	}
	return report
}
