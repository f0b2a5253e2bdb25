// Package index builds the index of a Target, which tells Flux which rendered components to
// apply, and in which order. See docs/design/catalog.md#rendering.
package index

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	v1 "github.com/opencontainers/image-spec/specs-go/v1"

	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/artifact"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
	"github.com/provider-finops/provider-finops/internal/core/catalog/render"
)

const (
	// CurrentTag is the tag that a cluster follows.
	CurrentTag = "current"

	planFile             = "plan.json"
	defaultFluxNamespace = "flux-system"
)

type object = artifact.Object

// Index is the desired state of a cluster.
type Index struct {
	// Plan is stored as JSON for ReadPlan. Flux ignores it.
	Plan any
	// FluxNamespace holds the Flux objects. The default is flux-system.
	FluxNamespace string
	// Access applies to the registry with the rendered artifacts.
	Access artifact.Access
	Nodes  []Node
}

// A Node is one installation of a component.
type Node struct {
	ID string
	// Name is the name of the Flux Kustomization. Changing it uninstalls the component.
	Name        string
	Namespace   string
	ClusterWide bool
	// Order is the length of the longest chain of dependencies. It only sorts the files.
	Order     int
	DependsOn []string // Node IDs.

	// Repository (host/path) and Digest locate the rendered artifact. Digest is empty
	// for an aggregate, a component that consists only of dependencies.
	Repository, Digest string
	Namespaces         render.Namespaces
}

// Repository returns the path of a Target's index in its registry.
func Repository(prefix string, target catalog.Ref) string {
	return render.Repository(prefix, target, "index")
}

// Reference returns the host, path and tag of a Target's index.
func Reference(host, prefix string, target catalog.Ref) string {
	return host + "/" + Repository(prefix, target) + ":" + CurrentTag
}

// Build returns the artifact, which does not depend on the order of the nodes. It
// fails on duplicate nodes, missing dependencies, cycles and invalid namespaces.
func Build(in Index) (*artifact.Artifact, error) {
	in.FluxNamespace = cmp.Or(in.FluxNamespace, defaultFluxNamespace)
	nodes, err := link(in.Nodes)
	if err != nil {
		return nil, err
	}
	nodes = slices.DeleteFunc(nodes, (*linkedNode).isAggregate)
	files := artifact.Files{}
	names := map[string]bool{}
	for _, node := range nodes {
		if names[node.Name] {
			return nil, fmt.Errorf("two nodes have the name %q", node.Name)
		}
		if !render.IsNamespace(node.Namespace) {
			return nil, fmt.Errorf("node %s has the invalid namespace %q", node.ID, node.Namespace)
		}
		names[node.Name] = true
		files[fmt.Sprintf("nodes/%d-%s.yaml", node.Order, node.Name)] = artifact.YAML(in.source(node), in.kustomization(node))
	}
	if objects := namespaces(nodes); len(objects) > 0 {
		files["namespaces.yaml"] = artifact.YAML(objects...)
	}
	files[artifact.KustomizationFile] = artifact.YAML(files.Kustomization())
	if files[planFile], err = artifact.JSON(in.Plan); err != nil {
		return nil, fmt.Errorf("cannot encode %s: %w", planFile, err)
	}
	return artifact.Pack(files, nil)
}

// ReadPlan decodes the Plan of the index with a manifest. It returns the errors of
// blobs unchanged, and fails with UnreadableDescriptor for any other artifact.
func ReadPlan(manifest []byte, blobs ocm.Fetch, into any) error {
	var parsed v1.Manifest
	if err := artifact.ParseManifest(manifest, &parsed); err != nil || len(parsed.Layers) != 1 || parsed.Layers[0].MediaType != artifact.LayerType {
		return problem.New(problem.UnreadableDescriptor, "the artifact is not an index: it must have one layer, of type %s", artifact.LayerType)
	}
	layer, err := blobs(parsed.Layers[0].Digest.String(), artifact.MaxArchiveBytes)
	if err != nil {
		return err
	}
	data, err := artifact.ExtractFile(layer, planFile)
	if err != nil {
		return problem.New(problem.UnreadableDescriptor, "cannot read %s from the index: %v", planFile, err)
	}
	if err := json.Unmarshal(data, into); err != nil {
		return problem.New(problem.UnreadableDescriptor, "cannot read %s from the index: %v", planFile, err)
	}
	return nil
}
