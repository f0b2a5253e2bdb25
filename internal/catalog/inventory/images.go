package inventory

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/provider-finops/provider-finops/internal/catalog/discovery"
	"github.com/provider-finops/provider-finops/internal/core/catalog/artifact"
	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/core/catalog/gate"
	"github.com/provider-finops/provider-finops/internal/core/catalog/images"
	"github.com/provider-finops/provider-finops/internal/core/catalog/lint"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
	"github.com/provider-finops/provider-finops/internal/core/catalog/render"
	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
	"github.com/provider-finops/provider-finops/internal/core/catalog/values"
)

// mirrorHost stands for the registry of a Target.
const mirrorHost = "mirror.invalid"

var errNoContent = problem.New(problem.NotFound, "its content is not among the files or in the given registries")

// A content is a component version with the registry, or the files, that it was read from.
type content struct {
	*entry.Entry

	options entry.Options
	from    discovery.Registry
}

// lintImages renders each version as the controller would for a Release without values.
func (in *Inventory) lintImages(ctx context.Context, roots []*snapshot.Item, o LintOptions) (findings []lint.Finding, _ error) {
	for _, root := range roots {
		c := in.contents[root.Ref]
		subject := lint.Subject(root)
		if c.Entry == nil || c.Entrypoint.Resource == "" || c.Unrenderable != "" || c.Resources[c.Entrypoint.Resource].Access == entry.External {
			continue
		}
		declared := c.declared(o.Registries)
		out, err := c.render(ctx, declared, o)
		switch reason := problem.ReasonOf(err); {
		case reason == problem.NotFound:
			findings = append(findings, lint.NotChecked.Finding(subject, "the images were not checked: "+err.Error()))
		case reason.RequestFailed():
			return nil, err
		case err != nil:
			findings = append(findings, lint.ImagesUnchecked.Finding(subject, err.Error()))
		case out.Images != nil:
			findings = append(findings, imageFindings(subject, declared, *out.Images, o.ImageExceptions)...)
		}
	}
	return findings, nil
}

func imageFindings(subject string, declared images.Set, report images.Report, exceptions images.Exceptions) (findings []lint.Finding) {
	faults, warnings := declared.Verify(report)
	for _, f := range exceptions.Remaining(faults) {
		code := lint.UndeclaredImage
		if f.Reason == gate.ImagesUnchecked { // The values of a Release may correct it.
			code = lint.ImagesUnchecked
		}
		findings = append(findings, code.Finding(subject, f.Message))
	}
	for _, warning := range warnings {
		findings = append(findings, lint.ImageElsewhere.Finding(subject, warning))
	}
	return findings
}

func (c content) declared(registries []Registry) (set images.Set) {
	for _, name := range slices.Sorted(maps.Keys(c.Resources)) {
		if r := c.Resources[name]; r.Access == entry.OCI && name != c.Entrypoint.Resource {
			d := images.Declared{Resource: name, Host: r.Host, Repository: r.Repository, Tag: r.Tag, Digest: r.Digest, Mirror: mirrorHost, Prefix: c.SubPath}
			if r.Host == c.options.Host || slices.ContainsFunc(registries, func(other Registry) bool { return other.Host == r.Host }) {
				d.Copy = true
				d.Mirror = r.Host
			}
			set = append(set, d)
		}
	}
	return set
}

func (c content) render(ctx context.Context, declared images.Set, o LintOptions) (*render.Output, error) {
	main := c.Resources[c.Entrypoint.Resource]
	from := c.from
	if main.Access == entry.OCI {
		if i := slices.IndexFunc(o.Registries, func(r Registry) bool { return r.Serves(main.Host) }); i >= 0 {
			from = o.Registries[i].Client
		} else if !c.options.Serves(main.Host) {
			return nil, errNoContent
		}
		var err error
		if main.Digest == "" {
			if main.Digest, err = from.Resolve(ctx, main.Repository, cmp.Or(main.Tag, "latest")); err != nil {
				return nil, err
			}
		}
	}
	source := discovery.Source(ctx, from, main.Repository)
	blobs := source.Blobs
	source.Blobs = func(digest string, limit int64) ([]byte, error) {
		data, err := blobs(digest, limit)
		if data == nil && err == nil { // A descriptor file comes without its blobs.
			return nil, errNoContent
		}
		return data, err
	}
	source.Template = func() (string, values.Data, error) { return c.template(ctx) }
	if o.Charts != nil {
		source.Inspect = func(chart images.Chart) (images.Report, error) {
			report, err := o.Charts(ctx, chart)
			if errors.Is(err, context.Canceled) {
				err = problem.From(err)
			}
			return report, err
		}
	}
	return render.Render(render.Input{
		Renderer: render.Renderer, Component: c.Component, Version: c.Version, Declared: declared, Helm: render.Helm{Templated: main.ValuesTemplate != ""},
		Entrypoint: render.Entrypoint{
			Type: c.Entrypoint.Type, Resource: c.Entrypoint.Resource, Reference: main.Host + "/" + main.Repository + "@" + main.Digest,
			MediaType: main.MediaType, LocalBlob: main.Access == entry.LocalBlob,
		},
	}, source)
}

// template makes up the digests that the controller would look up.
func (c content) template(ctx context.Context) (string, values.Data, error) {
	stored, err := c.from.Read(ctx, ocm.Repository{SubPath: c.SubPath, Component: c.Component}, ocm.Tag(c.Version))
	if err != nil {
		return "", values.Data{}, err
	}
	text, data, err := discovery.Template(ctx, c.from, stored, c.options, c.Entrypoint.Resource)
	for name, image := range data.OCIResources {
		image.Digest = cmp.Or(image.Digest, "sha256:"+artifact.Hash(name))
		data.OCIResources[name] = image
	}
	return text, data, err
}
