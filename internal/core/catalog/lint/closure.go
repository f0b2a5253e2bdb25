package lint

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/catalog/resolve"
	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
)

var verdictCodes = map[resolve.Reason]Code{
	resolve.InvalidVersion:     InvalidDescriptor,
	resolve.InvalidConstraint:  InvalidRequirement,
	resolve.CyclicDependency:   Cycle,
	resolve.MissingDependency:  MissingDependency,
	resolve.NotGranted:         MissingDependency,
	resolve.NoMatchingVersion:  NoMatchingVersion,
	resolve.DependencyConflict: Conflict,
}

func (c *checker) addVerdict(root *snapshot.Item, v resolve.Verdict) {
	if c.Partial && v.Reason == resolve.MissingDependency {
		c.addf(NotChecked, root, "some dependencies were not looked up; use --recursive or --registry")
	} else if !v.OK() {
		c.addf(cmp.Or(verdictCodes[v.Reason], NotLockable), root, "%s", v.Message)
	}
}

// checkClosure applies the rules about all direct and indirect dependencies of root.
func (c *checker) checkClosure(root *snapshot.Item) {
	if slices.ContainsFunc(root.Edges, func(e snapshot.Edge) bool { return e.Component == root.Component }) {
		return // checkEdge reports it.
	}
	result := resolve.Resolve(c.Catalog, root, resolve.DefaultBudget)
	c.addVerdict(root, result.Closure)
	if !result.Closure.OK() {
		return
	}
	for _, d := range result.Dependencies {
		if d.HeldBack != nil {
			c.addf(HeldBack, root, "dependency %q gets %s instead of %s: %s", d.Name, d.LockedVersion, d.HeldBack.Version, d.HeldBack.Because)
		}
	}
	edges := slices.Clone(root.Edges)
	for _, locked := range result.Lock.Entries {
		member := c.Catalog.Get(locked.Ref)
		edges = append(edges, member.Edges...)
		if member.Version.IsPrerelease() && !root.Version.IsPrerelease() {
			c.addf(LockedPrerelease, root, "a stable version locks the prerelease %s", member)
		}
	}
	byComponent := map[string][]snapshot.Edge{}
	for _, e := range edges {
		byComponent[e.Component] = append(byComponent[e.Component], e)
	}
	for _, shared := range byComponent {
		c.checkDiamond(root, shared)
	}
}

// checkDiamond compares the requirements on one component. Each rule names the first
// pair that differs.
func (c *checker) checkDiamond(root *snapshot.Item, edges []snapshot.Edge) {
	first := edges[0]
	listing := c.Catalog.List(root.Ref.Namespace, first.Component)
	compare := func(code Code, consequence string, differs func(snapshot.Edge) bool) {
		if i := slices.IndexFunc(edges[1:], differs); i >= 0 {
			c.addf(code, root, "%s is required as %s and as %s: %s", first.Component, describe(first), describe(edges[1+i]), consequence)
		}
	}
	compare(FragileDiamond, "a common version exists, but the highest matches differ", func(e snapshot.Edge) bool {
		return highest(listing, e).Version.Compare(highest(listing, first).Version) != 0
	})
	compare(PinDecides, "the exact version decides for both", func(e snapshot.Edge) bool { return isPin(e) != isPin(first) })
	compare(ScopeMismatch, "only one says cluster-wide, which applies to both", func(e snapshot.Edge) bool { return e.ClusterWide != first.ClusterWide })
}

func describe(e snapshot.Edge) string { return fmt.Sprintf("%s (by %s)", e.Parsed, e.From) }

func isPin(e snapshot.Edge) bool {
	_, exact := e.Parsed.Exact()
	return exact
}
