package resolve

import (
	"cmp"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
)

// resolveDirect resolves each direct dependency (edge) of r.root in isolation and sets
// result.Direct. It runs after resolving all direct and indirect dependencies together
// (result.Closure) has failed, to show users whether an indirect one is at fault.
func (r *resolver) resolveDirect(result *Result) {
	invalid := result.DeclaredCycle || result.Closure.Reason == InvalidVersion
	result.Direct = verdictf(Resolved, "all direct dependencies are available")
	if invalid {
		result.Direct = result.Closure
	}
	edges := map[string][]*snapshot.Edge{}
	floors := map[string]string{}
	for i, e := range r.root.Edges {
		edges[e.Component] = append(edges[e.Component], &r.root.Edges[i])
		floors[e.Component] = cmp.Or(r.floors[e.Component], floors[e.Component], e.LockedVersion)
	}
	chosen := map[string]*snapshot.Item{}
	for _, e := range r.root.Edges {
		if _, done := chosen[e.Component]; !done && !invalid {
			item, v := r.chooseDirect(edges[e.Component], floors[e.Component])
			chosen[e.Component] = item
			if !v.OK() && result.Direct.OK() {
				result.Direct = v
			}
		}
		d := Dependency{Name: e.Name, LockedVersion: floors[e.Component]}
		if item := chosen[e.Component]; item != nil {
			d.Ref = item.Ref
			d.LockedVersion = item.Tag
		}
		result.Dependencies = append(result.Dependencies, d)
	}
	if result.Downgrades != "" && result.Direct.Reason == result.Closure.Reason {
		result.Direct = result.Closure // That message also says how to approve.
	}
}

// chooseDirect returns a version that satisfies all edges to one component. It prefers
// the locked version, then the best one not below floor. If only a
// lower one fits, the verdict reports the downgrade.
func (r *resolver) chooseDirect(edges []*snapshot.Edge, floor string) (*snapshot.Item, Verdict) {
	for _, e := range edges {
		if v := edgeVerdict(*e); !v.OK() {
			return nil, v
		}
	}
	component := edges[0].Component
	for _, m := range []mode{onlyLocked, advance} {
		if item := bestMatch(r.candidates(component, m, floor), edges); item != nil {
			return item, Verdict{Reason: Resolved}
		}
	}
	if floor != "" {
		if item := bestMatch(r.list(component).Candidates, edges); item != nil {
			return nil, r.downgradeVerdict(floor, item)
		}
	}
	return nil, r.explain(&deadEnd{edges: edges})
}

// edgeVerdict checks what can be wrong with an edge regardless of the catalog.
func edgeVerdict(e snapshot.Edge) Verdict {
	switch {
	case e.Err != nil:
		return verdictf(InvalidConstraint, "%v", e.Err)
	case e.Component == e.From.Component:
		return cycleVerdict([]*snapshot.Item{e.From})
	default:
		return Verdict{Reason: Resolved}
	}
}

// bestMatch returns the preferred candidate that satisfies all edges, or nil.
func bestMatch(candidates []*snapshot.Item, edges []*snapshot.Edge) *snapshot.Item {
	var best *snapshot.Item
	for _, c := range candidates {
		if best != nil && c.Version.Compare(best.Version) != 0 {
			break
		}
		if !matchesAll(c, edges) {
			continue
		}
		if slices.ContainsFunc(edges, func(e *snapshot.Edge) bool { return pinsLiterally(e, c) }) {
			return c
		}
		best = cmp.Or(best, c)
	}
	return best
}

func matchesAll(c *snapshot.Item, edges []*snapshot.Edge) bool {
	return !slices.ContainsFunc(edges, func(e *snapshot.Edge) bool { return !e.Parsed.Matches(c.Version) })
}
