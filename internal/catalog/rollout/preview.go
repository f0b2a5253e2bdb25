package rollout

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/cache"

	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/catalog/registries/preflight"
	"github.com/provider-finops/provider-finops/internal/core/catalog/gate"
	"github.com/provider-finops/provider-finops/internal/core/catalog/images"
	"github.com/provider-finops/provider-finops/internal/core/catalog/render"
)

// previewTimeout keeps a slow registry or chart from occupying a controller's worker.
const previewTimeout = 10 * time.Second

// A Previewer renders in memory what gets no RenderTask: a node with a missing image, and
// a dry run. It is safe for concurrent use.
type Previewer struct {
	renderer Renderer
	reports  *cache.Expiring
}

// NewPreviewer returns a Previewer with an empty cache.
func NewPreviewer(renderer Renderer) *Previewer {
	return &Previewer{renderer: renderer, reports: cache.NewExpiring()}
}

// Explain adds to the findings about missing images which container uses them.
func (p *Previewer) Explain(ctx context.Context, n *Node) {
	if n.request == nil || len(n.Findings) == 0 || !slices.ContainsFunc(n.request.Images, func(d images.Declared) bool { return d.Missing }) {
		return
	}
	uses := p.report(ctx, *n.request).Uses
	for _, d := range n.request.Images {
		i := slices.IndexFunc(n.Findings, func(f gate.Finding) bool {
			return d.Missing && strings.HasPrefix(f.Message, "resource "+d.Resource+": ")
		})
		first := slices.IndexFunc(uses, func(u images.Use) bool {
			match, _ := n.request.Images.Match(u.Image, uses)
			// A values template has no digest to put after the "@".
			return match.Resource == d.Resource || u.Image == d.Host+"/"+d.Repository+"@"
		})
		if i >= 0 && first >= 0 {
			n.Findings[i].Message += " (used by " + uses[first].Object + ", " + uses[first].Container + ")"
		}
	}
}

// DryRun checks the images that a node would have with the values and the name of a Release.
func (p *Previewer) DryRun(ctx context.Context, g *Gate, n *Node, values []byte, releaseName string) {
	if n.request == nil || len(n.Findings) > 0 {
		return
	}
	request := *n.request
	request.Values = values
	if releaseName != "" {
		request.ReleaseName = releaseName
	}
	n.faults = slices.Clone(n.missing)
	n.Warnings = nil
	g.verify(n, request.Images, p.report(ctx, request))
}

func (p *Previewer) report(ctx context.Context, request objects.TaskRequest) images.Report {
	var in render.Input
	task, err := objects.NewTask(request)
	if err != nil || json.Unmarshal(task.Spec.Input.Raw, &in) != nil {
		return images.Report{}
	}
	// Userdata and the repository do not affect images, and differ between Targets.
	in.Userdata = nil
	in.Helm.Repository = ""
	_, hash, _ := in.Canonical()
	key := objects.Ref(request.Version).String() + hash
	cached, _ := p.reports.Get(key)
	if report, ok := cached.(images.Report); ok {
		return report
	}
	ctx, cancel := context.WithTimeout(ctx, previewTimeout)
	defer cancel()
	report := images.Report{}
	ttl := preflight.PresentTTL
	if out, err := p.renderer.Render(ctx, request.Target, objects.Ref(request.Version), in); err != nil {
		report.Warnf("the images were not checked: %v", err)
		ttl = preflight.MissingTTL
	} else if out.Images != nil {
		report = *out.Images
	}
	p.reports.Set(key, report, ttl)
	return report
}
