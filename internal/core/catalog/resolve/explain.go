package resolve

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
	"github.com/provider-finops/provider-finops/internal/core/catalog/version"
)

const listedVersions = 5

// explain turns the cause of a failed search into a condition reason and message. An
// edge is the requirement of one version on another component.
func (r *resolver) explain(end *deadEnd) Verdict {
	v := r.describe(end)
	if v.Reason != MissingDependency && v.Reason != NoMatchingVersion {
		return v
	}
	component := end.edges[0].Component
	locked := r.locked[component]
	if locked == nil || r.available(component, locked.Version) {
		return v
	}
	if item := r.catalog.Get(locked.Ref); item != nil && item.Problem() == "" {
		return v // It exists, but another namespace takes precedence.
	}
	if parsed, err := version.Parse(locked.Version); err != nil || !matchesAll(&snapshot.Item{Version: parsed}, end.edges) {
		return v // Restoring it would not help.
	}
	return verdictf(LockedVersionRemoved, "locked %s %s is no longer available. Deliver it or a newer match: %s", component, locked.Version, v.Message)
}

// describe is explain without regard to the previous lock.
func (r *resolver) describe(end *deadEnd) Verdict {
	if end.cycle != nil {
		return cycleVerdict(end.cycle)
	}
	component := end.edges[0].Component
	listing := r.list(component)
	if len(listing.Candidates)+len(listing.Unusable) == 0 {
		owners := join(each(end.edges, func(e *snapshot.Edge) string { return fmt.Sprintf("%s (%s)", e.From, e.Parsed) }), " and ", longList)
		if listing.NotGranted != "" {
			return verdictf(NotGranted, "%s is in namespace %s, which has no ReferenceGrant for ComponentVersions of namespace %s; required by %s",
				component, listing.NotGranted, r.root.Ref.Namespace, owners)
		}
		return verdictf(MissingDependency, "%s is not in the catalog; required by %s", component, owners)
	}
	sides := join(each(end.edges, func(e *snapshot.Edge) string { return fmt.Sprintf("%s (required by %s)", e.Parsed, e.From) }), " and ", longList)
	available := cmp.Or(joinFirst(each(listing.Candidates, func(c *snapshot.Item) string { return c.Tag }), ", ", listedVersions), "none")
	if end.chosen != nil {
		return verdictf(DependencyConflict, "the versions of %s that satisfy %s conflict with other requirements; available: %s", component, sides, available)
	}
	reason := DependencyConflict
	if len(end.edges) == 1 {
		reason = NoMatchingVersion
	}
	return verdictf(reason, "no version of %s satisfies %s; available: %s%s", component, sides, available, hint(listing, end.edges))
}

// hint names a version that users would expect to match, and says why it does not.
func hint(listing snapshot.Listing, edges []*snapshot.Edge) string {
	for _, c := range listing.Unusable {
		if c.VersionErr == nil && !matchesAll(c, edges) {
			continue
		}
		problem := c.Problem()
		if cycle := c.DeclaredCycle(); cycle != nil {
			problem = cycleVerdict(cycle).Message
		}
		return fmt.Sprintf("; %s is unusable (%s)", c.Tag, problem)
	}
	for _, c := range listing.Candidates {
		if c.Version.IsPrerelease() && !slices.ContainsFunc(edges, func(e *snapshot.Edge) bool {
			return !e.Parsed.Matches(c.Version) && !e.Parsed.ExcludesAsPrerelease(c.Version)
		}) {
			return fmt.Sprintf("; %s would match with a prerelease range", c.Tag)
		}
	}
	return ""
}

func cycleVerdict(cycle []*snapshot.Item) Verdict {
	members := each(snapshot.StartAtSmallest(cycle), (*snapshot.Item).String)
	return verdictf(CyclicDependency, "cycle: %s -> %s", join(members, " -> ", longList), members[0])
}

// heldBack returns the highest version that a direct dependency allows and why a
// successful search chose a lower one, or nil if it did not.
func (s *search) heldBack(e snapshot.Edge) *HeldBack {
	n := s.nodes[e.Component]
	best := bestMatch(s.resolver.list(e.Component).Candidates, []*snapshot.Edge{&e})
	if best.Version.Compare(n.chosen.Version) <= 0 {
		return nil
	}
	return &HeldBack{Version: best.Tag, Because: clip(s.whyNot(n, best), shortList)}
}

// whyNot explains why the search did not choose item for the component n.
func (s *search) whyNot(n *node, item *snapshot.Item) string {
	for _, d := range n.demands {
		if !d.edge.Parsed.Matches(item.Version) {
			return fmt.Sprintf("%s requires %s", d.edge.From, d.edge.Parsed)
		}
	}
	c := s.recall(n, item)
	switch {
	case c == nil && s.mode == holdLocked:
		return "updatePolicy is Hold"
	case c == nil:
		return "the search gave up"
	}
	for _, e := range c.cause.edges {
		other := s.nodes[e.Component].chosen
		if other == nil || e.Parsed.Matches(other.Version) {
			continue
		}
		if e.From == item {
			return fmt.Sprintf("needs %s %s, locked %s", e.Component, e.Parsed, other.Tag)
		}
		return fmt.Sprintf("%s needs %s %s, locked %s", e.From, e.Component, e.Parsed, other.Tag)
	}
	if edges := c.cause.edges; edges != nil && c.cause.chosen == nil {
		// A match in the catalog was ruled out by the locked versions.
		if match := bestMatch(s.resolver.list(edges[0].Component).Candidates, edges); match != nil {
			return fmt.Sprintf("needs %s, last locked %s", match, s.resolver.floors[match.Component])
		}
	}
	return s.resolver.explain(c.cause).Message
}
