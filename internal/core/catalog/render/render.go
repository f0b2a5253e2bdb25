// Package render turns a component's Helm chart or Kubernetes manifests into an OCI
// artifact that Flux can apply. The content is untrusted, and the output depends only
// on the Input. See docs/design/catalog.md#rendering.
package render

import (
	"encoding/json"
	"errors"
	"fmt"

	v1 "github.com/opencontainers/image-spec/specs-go/v1"

	"github.com/provider-finops/provider-finops/internal/core/catalog/artifact"
	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/core/catalog/images"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
	"github.com/provider-finops/provider-finops/internal/core/catalog/values"
)

// Reasons for which an input can never be rendered.
const (
	Failed                problem.Reason = "RenderFailed"
	UnsupportedEntrypoint problem.Reason = "UnsupportedEntrypoint"
)

type object = artifact.Object

// Source provides the content. An error that is not the input's fault must be of type
// *problem.Error.
type Source struct {
	// Manifests and Blobs read from the repository of the entrypoint.
	Manifests, Blobs ocm.Fetch
	// Template returns the chart's values template and the descriptor's data.
	Template func() (string, values.Data, error)
	// Inspect is nil to neither check nor redirect the images of a chart.
	Inspect images.Inspector
	// Declared replaces Input.Declared, which FirstRenderer lacks, for warnings only.
	Declared images.Set
}

// Output is a rendered component.
type Output struct {
	Artifact *artifact.Artifact
	// Chart, if set, must be pushed to Input.Helm.Repository first.
	Chart      *artifact.Artifact
	Namespaces Namespaces
	// Images is nil for a chart that was not inspected.
	Images *images.Report
}

// Render fails with Failed, UnsupportedEntrypoint or the reason of an error of source.
func Render(in Input, source Source) (*Output, error) {
	out, err := render(in, source)
	if err == nil {
		return out, nil
	}
	reason := Failed
	if cause, ok := errors.AsType[*problem.Error](err); ok && cause.Reason != problem.TooLarge {
		reason = cause.Reason
	}
	return nil, problem.New(reason, "cannot render resource %q of %s %s: %v", in.Entrypoint.Resource, in.Component, in.Version, err)
}

func render(in Input, source Source) (*Output, error) {
	if in.Entrypoint.Type != entry.Helm && in.Entrypoint.Type != entry.Manifests {
		return nil, problem.New(UnsupportedEntrypoint, "entrypoint type %q is not supported; use helm or manifests", in.Entrypoint.Type)
	}
	if in.Renderer != Renderer && in.Renderer != FirstRenderer {
		return nil, fmt.Errorf("renderer %q is not supported; this controller has %s", in.Renderer, Renderer)
	}
	canonical, hash, err := in.Canonical()
	if err != nil {
		return nil, err
	}
	// Inputs with the same hash must give the same output, so use the canonical form.
	r := renderer{source: source, files: artifact.Files{}}
	if err := json.Unmarshal(canonical, &r.in); err != nil {
		return nil, err
	}
	if in.Renderer != FirstRenderer {
		r.source.Declared = r.in.Declared
	}
	if r.location, err = in.Entrypoint.Location(); err != nil {
		return nil, err
	}
	if in.Entrypoint.Type == entry.Helm {
		err = r.helm()
	} else {
		err = r.manifests()
	}
	if err != nil {
		return nil, err
	}
	r.out.Artifact, err = artifact.Pack(r.files, map[string]string{
		"cloud.opendefense.solar/component":  in.Component,
		"cloud.opendefense.solar/version":    in.Version,
		"cloud.opendefense.solar/input-hash": hash,
	})
	return &r.out, err
}

// Location parses the reference.
func (e Entrypoint) Location() (ocm.Image, error) { return ocm.ParseImage("oci://" + e.Reference) }

type renderer struct {
	in       Input
	source   Source
	location ocm.Image
	files    artifact.Files
	out      Output
}

// content returns the entrypoint's blob or, if it is an OCI artifact, its main layer.
func (r *renderer) content() ([]byte, error) {
	if r.location.Digest == "" {
		return nil, errors.New("the resource has no digest; bind its registry to the Target")
	}
	if r.in.Entrypoint.LocalBlob && r.in.Entrypoint.MediaType != v1.MediaTypeImageManifest {
		return r.source.Blobs(r.location.Digest, artifact.MaxArchiveBytes)
	}
	data, err := r.source.Manifests(r.location.Digest, ocm.MaxDocumentBytes)
	if err != nil {
		return nil, err
	}
	var manifest v1.Manifest
	if err := artifact.ParseManifest(data, &manifest); err != nil {
		return nil, err
	}
	for _, layer := range manifest.Layers {
		if len(manifest.Layers) == 1 || layer.MediaType == ChartType {
			return r.source.Blobs(layer.Digest.String(), artifact.MaxArchiveBytes)
		}
	}
	return nil, fmt.Errorf("the OCI artifact must have one layer, not %d", len(manifest.Layers))
}

// text returns a field of an object, or "" if it is not a string.
func text(o object, field string) string {
	value, _ := o[field].(string)
	return value
}
