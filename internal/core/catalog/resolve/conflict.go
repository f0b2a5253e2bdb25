package resolve

import (
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
)

// A conflict is a set of version choices that no solution contains together. For
// example, if a 2 needs c 1 and b 1 needs c 2, then a 2 and b 1 conflict. The search
// remembers conflicts, so that it does not try them again.
//
// A node is a component, an item is one of its versions, and its demands are the
// requirements (edges) that chosen versions place on it. search.work counts effort
// against a budget.
type conflict struct {
	choices []choice
	cause   *deadEnd
}

type choice struct {
	node *node
	item *snapshot.Item
}

// A deadEnd is what users are told about a conflict: either a cycle, or the
// requirements on one component.
type deadEnd struct {
	cycle []*snapshot.Item
	edges []*snapshot.Edge

	// chosen is set if another candidate satisfies all edges, so that only this
	// choice failed.
	chosen *snapshot.Item
}

// blame adds the current choice of n to c, once. Marking the nodes of c avoids
// scanning it for each addition.
func (s *search) blame(c *conflict, n *node) {
	if s.marked != c {
		s.marked = c
		s.work += len(c.choices)
		for _, other := range c.choices {
			other.node.blamedIn = c
		}
	}
	s.work++
	if n.blamedIn != c {
		n.blamedIn = c
		s.work += 2 * edgeCost
		c.choices = append(c.choices, choice{n, n.chosen})
	}
}

// merge adds the conflict that ruled out one candidate of n to c. It keeps the first
// cause, which concerns the highest version, except that a cause which rules out only
// one choice (deadEnd.chosen) gives way to a more general one.
func (s *search) merge(c, from *conflict, n *node) {
	for _, other := range from.choices {
		if other.node != n {
			s.blame(c, other.node)
		}
	}
	if c.cause == nil || c.cause.chosen != nil && from.cause.chosen == nil {
		c.cause = from.cause
	}
}

// blameParents adds the earliest choices that require n and exclude its candidates.
func (s *search) blameParents(c *conflict, n *node) *conflict {
	required := false
	for i := 0; i < len(n.candidates) && !s.overBudget(); i++ {
		if d := s.excludedBy(n, i); d != nil {
			s.blame(c, d.parent)
			required = true
		}
	}
	if !required {
		s.blame(c, n.demands[0].parent)
	}
	return c
}

func (c *conflict) involves(n *node) bool {
	return slices.ContainsFunc(c.choices, func(other choice) bool { return other.node == n })
}

// recall returns a learned conflict that choosing item for n would repeat, or nil.
func (s *search) recall(n *node, item *snapshot.Item) *conflict {
	for _, c := range n.learned[item] {
		s.work += len(c.choices)
		if !slices.ContainsFunc(c.choices, func(other choice) bool { return other.node != n && other.node.chosen != other.item }) {
			return c
		}
	}
	return nil
}

// check returns a conflict that the choice just made for n causes, or nil.
func (s *search) check(n *node) *conflict {
	if path := s.path(n, n); path != nil {
		c := &conflict{cause: &deadEnd{}}
		for _, member := range slices.Backward(path) {
			s.blame(c, member)
			c.cause.cycle = append(c.cause.cycle, member.chosen)
		}
		return c
	}
	for _, child := range n.children {
		if child.best() == len(child.candidates) {
			return s.blameParents(&conflict{cause: s.deadEnd(child, nil)}, child)
		}
	}
	for _, child := range n.children {
		// The demands of n are the last ones; the earlier ones were checked before.
		for i := len(child.demands) - 1; child.chosen != nil && i >= 0 && child.demands[i].parent == n; i-- {
			if !s.satisfies(child, &child.demands[i], child.index) {
				return &conflict{choices: []choice{{n, n.chosen}, {child, child.chosen}}, cause: s.deadEnd(child, child.chosen)}
			}
		}
	}
	return nil
}

func (s *search) deadEnd(n *node, chosen *snapshot.Item) *deadEnd {
	s.work += edgeCost * len(n.demands)
	end := &deadEnd{chosen: chosen, edges: make([]*snapshot.Edge, len(n.demands))}
	for i, d := range n.demands {
		end.edges[i] = d.edge
	}
	return end
}

// path returns a dependency path over chosen versions, reversed and without its end, or
// nil. It visits only components that might share a cycle (same nonzero cycleGroup), so
// it costs nothing in an acyclic catalog.
func (s *search) path(from, to *node) []*node {
	if from.cycleGroup == 0 || from.cycleGroup != to.cycleGroup || from.visited == s.steps {
		return nil
	}
	from.visited = s.steps
	s.work += len(from.children)
	for _, child := range from.children {
		if child == to {
			return []*node{from}
		}
		if rest := s.path(child, to); rest != nil {
			return append(rest, from)
		}
	}
	return nil
}
