package render

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/catalog/images"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/values"
)

// templateOutput returns the component's values. It runs the template with the locations
// that were checked for the Target, which can differ from those known at discovery.
func (r *renderer) templateOutput() (string, error) {
	if !r.in.Helm.Templated {
		return r.in.Helm.ValuesTemplate, nil
	}
	template, data, err := r.source.Template()
	if err != nil {
		return "", err
	}
	locate := func(resource, host, digest string) {
		if image, ok := data.OCIResources[resource]; ok {
			image.Host = host
			image.Digest = cmp.Or(digest, image.Digest)
			data.OCIResources[resource] = image
		}
	}
	locate(r.in.Entrypoint.Resource, r.location.Host, r.location.Digest)
	for _, d := range r.in.Declared {
		locate(d.Resource, d.Mirror, d.Digest)
	}
	output, err := values.Render(template, data)
	if err != nil {
		return "", fmt.Errorf("invalid values template: %w", err)
	}
	return output, nil
}

// inspectChart reports the images of the chart and adds the rules that redirect them.
func (r *renderer) inspectChart(release object, componentValues string) error {
	switch {
	case r.source.Inspect == nil:
		return nil
	case r.in.Helm.Unbound:
		r.out.Images = &images.Report{Warnings: []string{"the images were not checked, because the chart's registry is not bound to the Target"}}
		return nil
	}
	archive, err := r.chartArchive()
	if err != nil {
		return err
	}
	digest := r.location.Digest
	if r.out.Chart != nil {
		digest = r.out.Chart.Digest()
	}
	report, err := r.source.Inspect(images.Chart{
		Archive: archive, Digest: digest, ReleaseName: text(release, "releaseName"), Values: []string{componentValues, string(r.in.Values)},
		Declared: r.source.Declared,
	})
	if err != nil {
		return err
	}
	r.out.Images = &report
	rules, hooks := r.in.Declared.Rules(report.Uses)
	var list []any
	for _, rule := range rules {
		location, err := ocm.ParseImage("oci://" + rule.Location)
		if err != nil {
			return err
		}
		list = append(list, imageRule(rule.Name, location))
	}
	if len(list) > 0 {
		release["postRenderers"] = []any{object{"kustomize": object{"images": list}}}
	}
	if hooks { // Flux before 2.9 rejects the field, and would leave the hooks as they are.
		release["postRenderStrategy"] = "combined"
	}
	return nil
}

func (r *renderer) chartArchive() ([]byte, error) {
	if r.out.Chart == nil {
		return r.content()
	}
	blobs := r.out.Chart.Blobs
	return blobs[slices.IndexFunc(blobs, func(b ocm.Blob) bool { return b.MediaType == ChartType })].Data, nil
}

func imageRule(name string, image ocm.Image) object {
	rule := object{"name": name, "newName": image.Host + "/" + image.Repository}
	if image.Digest != "" {
		rule["digest"] = image.Digest
	} else if image.Tag != "" {
		rule["newTag"] = image.Tag
	}
	return rule
}
