// Package grant decides whether an object may refer to one in another namespace.
package grant

import (
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/catalog"
)

// A Grant is a ReferenceGrant. It lets each From refer to each To in its namespace.
type Grant struct {
	Namespace string
	From      []From
	To        []To
}

// From selects the referring objects. There are no wildcards.
type From struct {
	Group     string
	Kind      catalog.Kind
	Namespace string
}

// To selects the referenced objects.
type To struct {
	Group string
	Kind  catalog.Kind
}

// A Reference describes both ends of a reference between kinds of the catalog.
type Reference struct {
	FromKind, ToKind           catalog.Kind
	FromNamespace, ToNamespace string
}

// Allowed reports whether r stays within one namespace, or a single grant in the
// referenced namespace covers both of its ends.
func Allowed(grants []Grant, r Reference) bool {
	return r.FromNamespace == r.ToNamespace || slices.ContainsFunc(grants, func(g Grant) bool {
		return g.Namespace == r.ToNamespace &&
			slices.Contains(g.From, From{catalog.Group, r.FromKind, r.FromNamespace}) &&
			slices.Contains(g.To, To{catalog.Group, r.ToKind})
	})
}

// Grantees returns the sorted namespaces whose objects of a kind the grants name.
// Pass the old and the new state of a changed grant to find what to reconcile.
func Grantees(kind catalog.Kind, grants ...Grant) []string {
	var namespaces []string
	for _, g := range grants {
		for _, from := range g.From {
			if from.Group == catalog.Group && from.Kind == kind {
				namespaces = append(namespaces, from.Namespace)
			}
		}
	}
	slices.Sort(namespaces)
	return slices.Compact(namespaces)
}
