package lint

import (
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/resolve"
	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
)

// Lacking reports the versions to transfer so that root can be locked at a destination,
// whose versions list returns. A dependency that the destination can already satisfy,
// even with another version, is left out.
func Lacking(source *snapshot.Catalog, root *snapshot.Item, list func(component string) snapshot.Listing) []Finding {
	result := resolve.Resolve(source, root, resolve.DefaultBudget)
	if !result.Closure.OK() {
		return []Finding{NotChecked.Finding(Subject(root), "not compared with the destination, because its dependencies do not resolve")}
	}
	closure := []*snapshot.Item{root}
	for _, locked := range result.Lock.Entries {
		closure = append(closure, source.Get(locked.Ref))
	}
	present := candidates(closure, list)
	transfer := slices.DeleteFunc(closure, func(item *snapshot.Item) bool {
		return find(snapshot.Listing{Candidates: list(item.Component).Candidates}, item.Tag) != nil
	})
	for i := range slices.Backward(transfer) {
		if fewer := slices.Concat(transfer[:i], transfer[i+1:]); resolves(root, slices.Concat(present, fewer)) {
			transfer = fewer
		}
	}
	findings := make([]Finding, len(transfer))
	for i, item := range transfer {
		findings[i] = NotAtDestination.Finding(Subject(item), "the destination lacks this version")
	}
	return findings
}

// candidates returns the listed versions of the items' components and of their dependencies.
func candidates(items []*snapshot.Item, list func(string) snapshot.Listing) (all []*snapshot.Item) {
	seen := map[string]bool{}
	var visit func(component string)
	visit = func(component string) {
		if seen[component] {
			return
		}
		seen[component] = true
		for _, item := range list(component).Candidates {
			all = append(all, item)
			for _, e := range item.Edges {
				visit(e.Component)
			}
		}
	}
	for _, item := range items {
		visit(item.Component)
	}
	return all
}

// resolves reports whether items include root and all that it needs.
func resolves(root *snapshot.Item, items []*snapshot.Item) bool {
	versions := make([]snapshot.ComponentVersion, len(items))
	for i, item := range items {
		versions[i] = snapshot.ComponentVersion{Ref: catalog.Ref{Name: Subject(item)}, Component: item.Component, Tag: item.Tag, Dependencies: item.Dependencies}
	}
	c := snapshot.New(snapshot.Objects{Versions: versions})
	root = c.Get(catalog.Ref{Name: Subject(root)})
	return root != nil && resolve.Resolve(c, root, resolve.DefaultBudget).Closure.OK()
}
