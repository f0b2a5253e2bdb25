// Package catalog holds the names that the packages of the component catalog share. A
// component is a versioned bundle of charts and images in the Open Component Model.
// See docs/design/catalog.md#lock-resolver.
package catalog

import "cmp"

// Group is the API group of the catalog.
const Group = "solar.opendefense.cloud"

// A Kind is a kind in [Group].
type Kind string

// The kinds that can refer to a ComponentVersion, which is one version of a
// component. A Release requests its deployment, and a Target is a cluster to deploy
// to.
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
