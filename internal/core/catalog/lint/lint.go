// Package lint finds mistakes in component versions and their dependencies. It uses the
// controller's resolver, so its errors agree with the conditions in a cluster.
//
// Each version under test is a root. An edge is a direct dependency.
package lint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/catalog/resolve"
	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
)

// Input is what Check examines.
type Input struct {
	Catalog *snapshot.Catalog
	Roots   []*snapshot.Item
	// Partial means that dependencies were not looked up, so a missing one is no error.
	Partial bool
	// Source requires the exact version of each reference, which OCM tools transfer.
	// At a destination, any version in the range is enough.
	Source bool
	// InUse says for each component whether something deploys it. Nil means unknown.
	InUse     map[string]bool
	Offerings []Offering
}

type checker struct {
	Input

	findings []Finding
}

// Check applies the rules that need only the dependency graph.
func Check(in Input) []Finding {
	c := &checker{Input: in}
	components := map[snapshot.Component]bool{}
	for _, root := range in.Roots {
		if root.VersionErr != nil {
			c.addf(InvalidDescriptor, root, "%v", root.VersionErr)
		}
		for _, e := range root.Edges {
			c.checkEdge(e)
		}
		c.checkClosure(root)
		if key := (snapshot.Component{Namespace: root.Ref.Namespace, Key: root.Component}); !components[key] {
			components[key] = true
			c.checkComponent(root)
		}
	}
	c.checkOfferings()
	return Sorted(c.findings)
}

// Subject returns the name of a version in findings.
func Subject(item *snapshot.Item) string { return item.Component + ":" + item.Tag }

func (c *checker) addf(code Code, item *snapshot.Item, format string, args ...any) {
	c.findings = append(c.findings, code.Finding(Subject(item), fmt.Sprintf(format, args...)))
}

// checkComponent compares all versions of the component that item belongs to.
func (c *checker) checkComponent(item *snapshot.Item) {
	add := func(code Code, message string) {
		c.findings = append(c.findings, code.Finding(item.Component, message))
	}
	versions := c.Catalog.List(item.Ref.Namespace, item.Component).Candidates
	byPrefix := map[bool]string{}
	for i, v := range slices.Backward(versions) {
		byPrefix[strings.HasPrefix(v.Tag, "v")] = v.Tag
		if i > 0 && v.Version.Compare(versions[i-1].Version) == 0 && !v.Version.Equal(versions[i-1].Version) {
			add(BuildVariants, versions[i-1].Tag+" and "+v.Tag+" differ only in build metadata, so no lock advances from one to the other")
		}
	}
	if len(byPrefix) > 1 {
		add(MixedPrefix, "versions are written both as "+byPrefix[true]+" and as "+byPrefix[false]+"; use one form")
	}
	if c.InUse != nil && !c.InUse[item.Component] && isInfrastructure(item) && !c.Catalog.HasDependents(item) {
		add(Unreferenced, "nothing uses this infrastructure component")
	}
}

// Reachable returns roots and the versions that they lock or refer to, at any depth.
func Reachable(c *snapshot.Catalog, roots []*snapshot.Item) (all []*snapshot.Item) {
	seen := map[*snapshot.Item]bool{nil: true}
	for queue := slices.Clone(roots); len(queue) > 0; queue = queue[1:] {
		item := queue[0]
		if seen[item] {
			continue
		}
		seen[item] = true
		all = append(all, item)
		for _, locked := range resolve.Resolve(c, item, resolve.DefaultBudget).Lock.Entries {
			queue = append(queue, c.Get(locked.Ref))
		}
		for _, e := range item.Edges {
			queue = append(queue, find(c.List(item.Ref.Namespace, e.Component), e.ReferencedVersion))
		}
	}
	return all
}

// find returns the version with exactly this text, or nil.
func find(l snapshot.Listing, tag string) *snapshot.Item {
	for _, item := range slices.Concat(l.Candidates, l.Unusable) {
		if item.Tag == tag {
			return item
		}
	}
	return nil
}

func isInfrastructure(item *snapshot.Item) bool { return item.Layer == "infrastructure" }
