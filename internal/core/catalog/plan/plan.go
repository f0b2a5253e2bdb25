// Package plan merges the roots and locks of the Releases on a Target into nodes: one
// version per component and namespace, or per cluster for a cluster-wide component. See
// docs/design/catalog.md#release-planning.
package plan

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/catalog"
)

// A Plan is the desired state of a Target. Its JSON form is stored in registries.
type Plan struct {
	Nodes    []Node    `json:"nodes"`    // Sorted by ID.
	Releases []Release `json:"releases"` // Sorted by Ref.
}

// A Source identifies a ComponentVersion and its content.
type Source struct {
	Ref            catalog.Ref `json:"componentVersionRef"`
	ManifestDigest string      `json:"manifestDigest,omitempty"`
}

// A Node is one installation of a component.
type Node struct {
	Source

	ID        string `json:"id"`
	Name      string `json:"name"`      // Name of the Flux objects. It never changes.
	Namespace string `json:"namespace"` // Namespace on the Target.
	Component string `json:"component"`
	Version   string `json:"version"`

	// ClusterWide is false for a node that is in the cluster scope only because a
	// cluster-wide node depends on it.
	ClusterWide bool `json:"clusterWide,omitempty"`
	// Instance is the namespace/name of the Release whose root this is, if any.
	Instance  string   `json:"instance,omitempty"`
	DependsOn []string `json:"dependsOn,omitempty"` // Sorted IDs.
	Order     int      `json:"order"`               // Longest path to a node without dependencies.
	// Releases lists, as namespace/name, the Releases that need the node. It is empty
	// for an unused node, which stays only until the prune delay ends.
	Releases []string `json:"releases,omitempty"`
	// IdleSince is when the node became unused or its last dependant was unpublished,
	// whichever is later.
	IdleSince time.Time `json:"idleSince,omitzero"`

	Artifact Artifact `json:"artifact,omitzero"` // Set only by [Publishable].
}

// An Artifact is the rendered form of a node. It is zero for a component that has
// nothing of its own to deploy.
type Artifact struct {
	Repository string `json:"repository"` // host/path.
	Digest     string `json:"digest"`
	// Renderer is empty for the first version of the output format. ReleaseName is the
	// name of the Helm release in later ones.
	Renderer    string `json:"renderer,omitempty"`
	ReleaseName string `json:"releaseName,omitempty"`

	// NamesNamespaces reports whether the manifests choose their own namespaces.
	NamesNamespaces bool        `json:"namesNamespaces,omitempty"`
	Namespaces      []Namespace `json:"namespaces,omitempty"`
}

// A Namespace is a Namespace object that a component's manifests declare.
type Namespace struct {
	Name   string            `json:"name"`
	Labels map[string]string `json:"labels,omitempty"`
}

// A Release records with which root and lock a Release is part of a plan.
type Release struct {
	Ref        catalog.Ref `json:"ref"`
	Root       catalog.Ref `json:"componentVersionRef"`
	LockDigest string      `json:"lockDigest,omitempty"`
	Since      time.Time   `json:"since,omitzero"` // When this root and lock were first published.
}

// Digest identifies the nodes, without their artifacts, times and Releases.
func (p Plan) Digest() string {
	rows := make([][]string, 0, len(p.Nodes))
	for _, n := range p.Nodes {
		rows = append(rows, append([]string{n.ID, n.Component, n.Version, n.ManifestDigest, n.Instance, n.Namespace}, n.DependsOn...))
	}
	return fmt.Sprintf("sha256:%x", sha256.Sum256(encode(rows)))
}

func (p Plan) byID() map[string]*Node {
	nodes := make(map[string]*Node, len(p.Nodes))
	for i := range p.Nodes {
		nodes[p.Nodes[i].ID] = &p.Nodes[i]
	}
	return nodes
}

func (p Plan) byRelease() map[catalog.Ref]Release {
	releases := make(map[catalog.Ref]Release, len(p.Releases))
	for _, r := range p.Releases {
		releases[r.Ref] = r
	}
	return releases
}

// dependencies returns the IDs on which some node depends.
func (p Plan) dependencies() map[string]bool {
	ids := map[string]bool{}
	for _, n := range p.Nodes {
		for _, id := range n.DependsOn {
			ids[id] = true
		}
	}
	return ids
}

func encode(value any) []byte {
	data, err := json.Marshal(value)
	if err != nil {
		panic(err) // Plans hold only strings, numbers and valid times.
	}
	return data
}
