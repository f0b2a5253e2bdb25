// Package catalog holds the names and defines the terms that the packages of the component
// catalog share. See docs/design/catalog.md#lock-resolver.
//
//   - A component is a versioned bundle of charts and images in the Open Component Model
//     (OCM). A descriptor lists the resources and dependencies of one version.
//   - A root is the version whose dependencies are resolved. Its closure holds its direct and
//     indirect dependencies, and its lock lists the versions chosen for them.
//   - A Release requests the deployment of a root. A Target is a cluster to deploy to.
//   - A plan merges a Target's Releases into nodes, each one installation of a component.
//   - An index is a published plan: the OCI artifact that Flux applies on the Target. An
//     incumbent is a Release in the last index.
package catalog

import "cmp"

// Group is the API group of the catalog.
const Group = "solar.opendefense.cloud"

// A Kind is a kind in [Group].
type Kind string

// The kinds that can refer to a ComponentVersion.
const (
	ComponentVersion Kind = "ComponentVersion"
	Release          Kind = "Release"
	Target           Kind = "Target"
)

// A Ref identifies an object. Callers fill in a namespace that the API omits.
type Ref struct {
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
}

// String returns namespace/name.
func (r Ref) String() string { return r.Namespace + "/" + r.Name }

// Compare orders by namespace, then by name.
func (r Ref) Compare(other Ref) int {
	return cmp.Or(cmp.Compare(r.Namespace, other.Namespace), cmp.Compare(r.Name, other.Name))
}
