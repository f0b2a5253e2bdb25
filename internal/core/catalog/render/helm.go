package render

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/catalog/artifact"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/values"
)

// helm writes a HelmRelease for Flux to install. The output of the chart's templates
// is only inspected, because it can depend on the time, random numbers and the cluster.
func (r *renderer) helm() error {
	name := artifact.Name(r.in.Component)
	action := object{"remediation": object{"retries": 3}}
	spec := object{"interval": artifact.Interval, "releaseName": name, "install": action, "upgrade": action}
	if r.in.Renderer != FirstRenderer {
		// By default, Flux installs the files in crds/ once and never upgrades them.
		action["crds"] = "CreateReplace"
		spec["releaseName"] = cmp.Or(r.in.Helm.ReleaseName, ReleaseName(r.in.Component))
	}
	template, err := r.templateOutput()
	if err != nil {
		return err
	}
	if err := r.addValues(name, spec, template); err != nil {
		return err
	}
	if err := r.addChart(name, spec); err != nil {
		return err
	}
	if err := r.inspectChart(spec, template); err != nil {
		return err
	}
	r.files["helmrelease.yaml"] = artifact.YAML(object{"apiVersion": "helm.toolkit.fluxcd.io/v2", "kind": "HelmRelease", "metadata": object{"name": name}, "spec": spec})
	r.files[artifact.KustomizationFile] = artifact.YAML(r.files.Kustomization())
	return nil
}

// addChart names the source after the chart's digest. A new chart therefore changes
// the HelmRelease, whose Ready condition would otherwise still describe the old chart.
func (r *renderer) addChart(name string, release object) error {
	repository := r.location.Host + "/" + r.location.Repository
	digest := r.location.Digest
	if r.in.Entrypoint.LocalBlob {
		content, err := r.content()
		if err != nil {
			return err
		}
		if r.out.Chart, err = packChart(content); err != nil {
			return err
		}
		repository = r.in.Helm.Repository
		digest = r.out.Chart.Digest()
	}
	ref := object{"digest": digest}
	suffix := artifact.ShortDigest(digest)
	if digest == "" {
		if r.location.Tag == "" {
			return errors.New("the chart needs a tag or a digest")
		}
		// Helm writes the "+" of a version as "_".
		ref = object{"tag": strings.ReplaceAll(r.location.Tag, "+", "_")}
		suffix = artifact.Hash(r.in.Entrypoint.Reference)[:8]
	}
	name += "-" + suffix
	release["chartRef"] = object{"kind": "OCIRepository", "name": name}
	r.files["ocirepository.yaml"] = artifact.YAML(r.in.Helm.Access.Source(object{"name": name}, object{
		"interval": artifact.Interval, "url": "oci://" + repository, "ref": ref,
		"layerSelector": object{"mediaType": ChartType, "operation": "copy"},
	}))
	return nil
}

// addValues puts the component's values into a ConfigMap and the Release's inline,
// where they take precedence. The hash in the ConfigMap's name triggers upgrades.
func (r *renderer) addValues(name string, release object, template string) error {
	inline, err := decodeObject(r.in.Values)
	if err != nil {
		return fmt.Errorf("invalid spec.values of the Release: %w", err)
	}
	if len(inline) > 0 {
		release["values"] = inline
	}
	if template == "" {
		return nil
	}
	if len(template) > values.MaxBytes {
		return fmt.Errorf("the output of the values template exceeds the limit of %d bytes", values.MaxBytes)
	}
	if _, err := decodeObject([]byte(template)); err != nil {
		return fmt.Errorf("invalid output of the values template: %w", err)
	}
	name += "-" + artifact.Hash(template)[:8]
	release["valuesFrom"] = []any{object{"kind": "ConfigMap", "name": name}}
	r.files["values.yaml"] = artifact.YAML(object{"apiVersion": "v1", "kind": "ConfigMap", "metadata": object{"name": name}, "data": object{"values.yaml": template}})
	return nil
}

// decodeObject parses a YAML or JSON mapping. It returns nil for an empty document.
func decodeObject(data []byte) (object, error) {
	value, err := ocm.DecodeValue(data)
	if err != nil {
		return nil, err
	}
	fields, ok := value.(object)
	if value != nil && !ok {
		return nil, errors.New("the document must be a mapping")
	}
	return fields, nil
}
