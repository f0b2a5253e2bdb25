package render

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/artifact"
	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/core/catalog/images"
)

// The versions of the output format. A published artifact keeps its version until another
// part of its input changes.
const (
	Renderer      = "v2"
	FirstRenderer = "v1"
)

// Input is everything on which the output depends. It names no Release and no
// namespace to deploy to, so all users of a dependency compute the same Input.
type Input struct {
	Renderer       string     `json:"renderer"`
	Component      string     `json:"component"`
	Version        string     `json:"version"`
	ManifestDigest string     `json:"manifestDigest,omitempty"`
	Entrypoint     Entrypoint `json:"entrypoint,omitzero"`
	// Declared has the other OCI resources. FirstRenderer has Images instead, which maps
	// resource names to the references from which the cluster pulls them.
	Declared images.Set        `json:"declared,omitempty"`
	Images   map[string]string `json:"images,omitempty"`
	Helm     Helm              `json:"helm,omitzero"`
	// Values override the values of a Helm chart.
	Values   json.RawMessage `json:"values,omitempty"`
	Userdata json.RawMessage `json:"userdata,omitempty"`
}

// Entrypoint is the resource that deploys a component: a chart or plain manifests.
type Entrypoint struct {
	Type     entry.EntrypointType `json:"type"`
	Resource string               `json:"resource"`
	// Reference is host/repository@digest. A chart in a registry that the controller
	// does not know can have a tag instead.
	Reference string `json:"reference"`
	MediaType string `json:"mediaType,omitempty"`
	// LocalBlob is true if the content is stored with the component's descriptor.
	LocalBlob bool `json:"localBlob,omitempty"`
}

// Helm has the input that only charts need.
type Helm struct {
	// Access applies to the registry from which the cluster pulls the chart.
	Access artifact.Access `json:"access,omitzero"`
	// Repository is the host/path to which a local blob is copied, because Flux
	// cannot pull a bare blob.
	Repository string `json:"repository,omitempty"`
	// Templated is true if the component's descriptor has a values template to run.
	// Otherwise, ValuesTemplate can hold the YAML output of one.
	Templated      bool   `json:"templated,omitempty"`
	ValuesTemplate string `json:"valuesTemplate,omitempty"`
	// ReleaseName defaults to the result of the function ReleaseName.
	ReleaseName string `json:"releaseName,omitempty"`
	// Unbound is true if the chart is in a registry that may not be contacted.
	Unbound bool `json:"unbound,omitempty"`
}

// ReleaseName returns a Helm release name of at most 31 characters, which leaves room for
// the suffixes of a chart's objects. The hash separates components with the same last name.
func ReleaseName(component string) string {
	// The name of a Service must start with a letter.
	name := strings.TrimLeft(artifact.Slug(path.Base(component), 24), "-0123456789")
	return cmp.Or(name, "chart") + "-" + artifact.Hash(component)[:6]
}

// CopiesChart reports whether rendering produces a chart for Helm.Repository.
func (in Input) CopiesChart() bool {
	return in.Entrypoint.Type == entry.Helm && in.Entrypoint.LocalBlob
}

// Canonical returns the canonical JSON of the input, and its hash as sha256:<hex>.
func (in Input) Canonical() (data []byte, hash string, err error) {
	if data, err = artifact.JSON(in); err != nil {
		return nil, "", fmt.Errorf("cannot encode the rendering input: %w", err)
	}
	return data, "sha256:" + artifact.Hash(string(data)), nil
}

// Tag returns the tag of the artifact that is rendered from the input with a hash.
func Tag(hash string) string { return fmt.Sprintf("%.32s", strings.TrimPrefix(hash, "sha256:")) }

// DefaultPrefix is the path that an empty prefix stands for.
const DefaultPrefix = "solar"

// Repository returns the path to which a component is rendered for a Target.
func Repository(prefix string, target catalog.Ref, component string) string {
	return cmp.Or(prefix, DefaultPrefix) + "/" + target.String() + "/" + component
}

// ChartRepository returns the path to which a component's local chart is copied.
func ChartRepository(prefix string, target catalog.Ref, component string) string {
	return Repository(prefix, target, "charts/"+component)
}

// Identity distinguishes RenderTasks with equal input.
type Identity struct {
	Target, ComponentVersion catalog.Ref
	// Instance is the namespace/name of a Release, or empty for a dependency.
	Instance string
	// Host is the registry to push to, and Prefix the path in it, or empty for the default.
	Host, Prefix string
}

// TaskName returns the name of the RenderTask for an input and its hash, in at most 63
// characters. Concurrent creators get the same name, so only one of them succeeds.
func (id Identity) TaskName(in Input, hash string) string {
	identity := artifact.Hash(id.Target.String(), id.ComponentVersion.String(), id.Instance, path.Join(id.Host, id.Prefix))
	name := fmt.Sprintf("%s-%s-%.8s-%s", artifact.Slug(path.Base(in.Component), 28), artifact.Slug(in.Version, 16), identity, artifact.ShortDigest(hash))
	return strings.TrimLeft(name, "-")
}
