// Package snapshot indexes a snapshot of ComponentVersions and decides which of them are
// candidates for a dependency.
package snapshot

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/grant"
	"github.com/provider-finops/provider-finops/internal/core/catalog/version"
)

// A Catalog is safe for concurrent use. Callers must not modify the objects that
// it was built from, nor the values that it returns.
type Catalog struct {
	items      map[catalog.Ref]*Item
	listings   map[Component]*Listing
	dependents map[string][]*Item // By the key of a direct dependency.
	lockedBy   map[string][]*Item // By the key of a lock entry.
	cycleGroup map[string]int
	grants     []grant.Grant
	public     []string
}

// An Item is a parsed ComponentVersion.
type Item struct {
	*ComponentVersion

	Version    version.Version
	VersionErr error
	Edges      []Edge // One per dependency, in the same order.

	references []*Item // The targets of ReferencedVersion.
	cycleGroup int     // Nonzero on a cycle of references.
	original   *Item   // Set on a copy made by Current.
}

// An Edge is a parsed Dependency.
type Edge struct {
	*Dependency

	From *Item
	// Parsed is shared by all edges with the same requirement text.
	Parsed *version.Requirement
	Err    error
}

// A Listing holds the versions of a component in one namespace, best first.
type Listing struct {
	Candidates []*Item
	Unusable   []*Item

	// NotGranted is set on an empty listing if this public namespace has the
	// component but grants no access.
	NotGranted string
}

// New indexes objects. An invalid version is unusable and does not affect others.
func New(objects Objects) *Catalog {
	c := &Catalog{
		items: make(map[catalog.Ref]*Item, len(objects.Versions)), listings: map[Component]*Listing{},
		dependents: map[string][]*Item{}, lockedBy: map[string][]*Item{},
		grants: objects.Grants, public: objects.Public,
	}
	for _, component := range objects.Components {
		c.listings[component] = &Listing{}
	}
	items := parse(objects.Versions)
	markDeclaredCycles(items)
	for _, item := range items {
		c.add(item)
	}
	for _, l := range c.listings {
		slices.SortFunc(l.Candidates, bestFirst)
		slices.SortFunc(l.Unusable, bestFirst)
	}
	c.cycleGroup = componentCycleGroups(c.dependents)
	return c
}

func bestFirst(a, b *Item) int {
	if c := version.BestFirst(a.Version, b.Version); c != 0 {
		return c
	}
	return a.Ref.Compare(b.Ref)
}

func parse(versions []ComponentVersion) []*Item {
	parseVersion := memoize(version.Parse)
	parseRequirement := memoize(version.ParseRequirement)
	items := make([]*Item, 0, len(versions))
	for i := range versions {
		cv := &versions[i]
		v, err := parseVersion(cv.Tag)
		item := &Item{ComponentVersion: cv, Version: *v, VersionErr: err, Edges: make([]Edge, len(cv.Dependencies))}
		for j, d := range cv.Dependencies {
			parsed, err := parseRequirement(d.Requirement)
			if err != nil {
				err = fmt.Errorf("dependency %q: %w", d.Name, err)
			}
			item.Edges[j] = Edge{Dependency: &cv.Dependencies[j], From: item, Parsed: parsed, Err: err}
		}
		items = append(items, item)
	}
	return items
}

func memoize[T any](parse func(string) (T, error)) func(string) (*T, error) {
	type result struct {
		value T
		err   error
	}
	results := map[string]*result{}
	return func(text string) (*T, error) {
		r := results[text]
		if r == nil {
			r = &result{}
			r.value, r.err = parse(text)
			results[text] = r
		}
		return &r.value, r.err
	}
}

func (c *Catalog) add(item *Item) {
	c.items[item.Ref] = item
	key := Component{item.Ref.Namespace, item.Component}
	if c.listings[key] == nil {
		c.listings[key] = &Listing{}
	}
	l := c.listings[key]
	if item.Problem() == "" {
		l.Candidates = append(l.Candidates, item)
	} else {
		l.Unusable = append(l.Unusable, item)
	}
	for _, d := range item.Dependencies {
		c.dependents[d.Component] = append(c.dependents[d.Component], item)
	}
	for _, e := range item.Lock.Entries {
		c.lockedBy[e.Component] = append(c.lockedBy[e.Component], item)
	}
}

// Get returns a ComponentVersion, or nil if there is none.
func (c *Catalog) Get(ref catalog.Ref) *Item { return c.items[ref] }

// Current returns the item of cv with its current lock and annotations, so that
// writing a lock does not require a new Catalog. It returns nil if cv is unknown or
// has changed in a way that affects other versions.
func (c *Catalog) Current(cv *ComponentVersion) *Item {
	original := c.items[cv.Ref]
	if original == nil || Classify(original.ComponentVersion, cv) != Never {
		return nil
	}
	item := *original
	item.ComponentVersion = cv
	item.Edges = slices.Clone(original.Edges)
	item.original = original
	for i := range item.Edges {
		item.Edges[i].Dependency = &cv.Dependencies[i]
		item.Edges[i].From = &item
	}
	return &item
}

// List returns the versions of a component for the roots in a namespace. The
// first namespace that has the component provides all of them, so that a higher
// version in a public catalog cannot replace a private component.
func (c *Catalog) List(namespace, component string) Listing {
	if own := c.listings[Component{namespace, component}]; own != nil {
		return *own
	}
	var notGranted string
	for _, public := range c.public {
		l := c.listings[Component{public, component}]
		if l == nil {
			continue
		}
		if grant.Allowed(c.grants, grant.Reference{
			FromKind: catalog.ComponentVersion, FromNamespace: namespace, ToKind: catalog.ComponentVersion, ToNamespace: public,
		}) {
			return *l
		}
		notGranted = cmp.Or(notGranted, public)
	}
	return Listing{NotGranted: notGranted}
}

// HasDependents reports whether a version that searches item's namespace depends
// on item's component.
func (c *Catalog) HasDependents(item *Item) bool {
	return slices.ContainsFunc(c.dependents[item.Component], func(d *Item) bool {
		return c.searches(d.Ref.Namespace, item.Ref.Namespace)
	})
}

// searches reports whether the roots in one namespace look for versions in another.
func (c *Catalog) searches(from, in string) bool { return from == in || slices.Contains(c.public, in) }

// String returns the component and its version.
func (i *Item) String() string { return i.Component + " " + i.Tag }

// Problem returns why i is not a candidate, or "" if it is one.
func (i *Item) Problem() string {
	switch {
	case i.Deleting:
		return "being deleted"
	case i.SourceRemoved:
		return "removed from the registry"
	case i.VersionErr != nil:
		return "invalid version"
	case i.cycleGroup != 0:
		return "part of a cycle"
	}
	for _, e := range i.Edges {
		if e.Err != nil {
			return e.Err.Error()
		}
		if e.Component == i.Component {
			return "depends on itself"
		}
	}
	return ""
}
