package resolve

import (
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/catalog/lock"
	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
	"github.com/provider-finops/provider-finops/internal/core/catalog/version"
)

// A node is the state of one component during the backtracking search for dependency
// versions. Its candidates are the versions to try, best first. An edge is a dependency
// of one version, and a conflict is a combination of versions that is known to fail.
type node struct {
	component  string
	candidates []*snapshot.Item
	cycleGroup int

	position int            // In the queue, once it is being decided.
	demands  []demand       // In the order of the choices that added them.
	chosen   *snapshot.Item // Nil while undecided.
	index    int            // Of chosen, in candidates.
	children []*node        // One per edge of chosen.
	visited  int            // The last step whose cycle check reached the node.
	blamedIn *conflict

	matches map[*version.Requirement][]match
	learned map[*snapshot.Item][]*conflict // By the candidate that they rule out.
}

// A demand is the requirement of a chosen version on a node.
type demand struct {
	edge    *snapshot.Edge
	parent  *node
	matches []match // By candidate index.

	// best is the index of the first candidate that satisfies this demand and all
	// earlier ones, or the number of candidates if none does.
	best int
}

// A match caches whether a candidate satisfies a requirement.
type match uint8

const (
	unchecked match = iota
	accepted
	rejected
)

func (s *search) node(component string) *node {
	n := s.nodes[component]
	if n == nil {
		n = &node{
			component: component, candidates: s.resolver.candidates(component, s.mode, s.floors[component]),
			cycleGroup: s.resolver.catalog.CycleGroup(component),
			matches:    map[*version.Requirement][]match{}, learned: map[*snapshot.Item][]*conflict{},
		}
		s.nodes[component] = n
	}
	return n
}

// addDemand adds a requirement to n and finds the first candidate that still fits.
// s.work counts the effort against the search's budget.
func (s *search) addDemand(n, parent *node, edge *snapshot.Edge) {
	matches, ok := n.matches[edge.Parsed]
	if !ok {
		matches = make([]match, len(n.candidates))
		n.matches[edge.Parsed] = matches
		s.work += matchCost + len(matches)
	}
	s.work += edgeCost
	n.demands = append(n.demands, demand{edge: edge, parent: parent, matches: matches, best: n.best()})
	d := &n.demands[len(n.demands)-1]
	if d.best < len(n.candidates) && s.satisfies(n, d, d.best) {
		return
	}
	for d.best < len(n.candidates) && !s.overBudget() && s.excludedBy(n, d.best) != nil {
		d.best++
	}
}

func (n *node) best() int {
	if len(n.demands) == 0 {
		return 0
	}
	return n.demands[len(n.demands)-1].best
}

func (s *search) satisfies(n *node, d *demand, candidate int) bool {
	s.work++
	if d.matches[candidate] == unchecked {
		s.work += matchCost + characterCost*len(d.edge.Requirement)
		d.matches[candidate] = rejected
		if d.edge.Parsed.Matches(n.candidates[candidate].Version) {
			d.matches[candidate] = accepted
		}
	}
	return d.matches[candidate] == accepted
}

// excludedBy returns the earliest demand that a candidate fails, or nil.
func (s *search) excludedBy(n *node, candidate int) *demand {
	for i := range n.demands {
		if !s.satisfies(n, &n.demands[i], candidate) {
			return &n.demands[i]
		}
	}
	return nil
}

// order yields the indexes of the candidates to try. Of equal versions, such as 1.2.3
// and v1.2.3, one that a requirement names in the same spelling comes first.
func (n *node) order(yield func(int) bool) {
	literal := -1
	for i := n.best(); literal < 0 && i < len(n.candidates) && n.candidates[i].Version.Equal(n.candidates[n.best()].Version); i++ {
		if slices.ContainsFunc(n.demands, func(d demand) bool { return pinsLiterally(d.edge, n.candidates[i]) }) {
			literal = i
		}
	}
	if literal >= 0 && !yield(literal) {
		return
	}
	for i := n.best(); i < len(n.candidates); i++ {
		if i != literal && !yield(i) {
			return
		}
	}
}

func (n *node) entry() lock.Entry {
	e := lock.Entry{
		Component: n.component, Version: n.chosen.Tag, Ref: n.chosen.Ref, ManifestDigest: n.chosen.ManifestDigest, Layer: n.chosen.Layer,
		ClusterWide: slices.ContainsFunc(n.demands, func(d demand) bool { return d.edge.ClusterWide }),
	}
	for _, child := range n.children {
		e.Requires = append(e.Requires, child.component)
	}
	slices.Sort(e.Requires)
	e.Requires = slices.Compact(e.Requires)
	return e
}
