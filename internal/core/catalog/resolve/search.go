package resolve

import (
	"cmp"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
)

// One step, the trial of one version, can involve hundreds of requirements and
// thousands of versions, so steps alone bound neither time nor memory. A search also
// counts work, in units of roughly one comparison or one retained byte.
const (
	workPerStep   = 1000
	edgeCost      = 8
	matchCost     = 64
	characterCost = 24 // Per character of a range: the library formats an error for each mismatch.
)

// A search chooses one version of each required component so that all version
// requirements hold. It decides components breadth-first in name order and tries
// their versions best first, none below the component's minimum in floors.
//
// A failure yields a conflict: a set of choices that cannot be combined. The search
// jumps back to the latest of them and remembers the set. This skips only branches
// without a solution, so it does not change which solution is found.
type search struct {
	resolver *resolver
	mode     mode
	floors   map[string]string

	nodes map[string]*node // Every component that the search has reached.
	queue []*node          // The root, then the components that the choices require.

	budget, steps, work int
	failure             *conflict
	marked              *conflict // The conflict for which node.blamedIn is up to date.
}

func (r *resolver) search(m mode, floors map[string]string) *search {
	s := &search{resolver: r, mode: m, floors: floors, nodes: map[string]*node{}, budget: r.budget}
	if m == onlyLocked {
		s.budget = max(s.budget, DefaultBudget) // A low budget must not invalidate a lock.
	}
	root := s.node(r.root.Component)
	root.candidates = []*snapshot.Item{r.root}
	s.queue = []*node{root}
	s.failure = s.try(root, 0)
	r.steps += s.steps
	return s
}

func (s *search) solved() bool     { return s.failure == nil }
func (s *search) unsolvable() bool { return s.failure != nil && !s.overBudget() }

func (s *search) overBudget() bool {
	return s.steps > s.budget || s.work/workPerStep > max(s.budget, DefaultBudget)
}

// decide chooses versions for the queue from position on. It returns nil on
// success. Once the search is over budget, a conflict is incomplete and proves nothing.
func (s *search) decide(position int) *conflict {
	if position == len(s.queue) {
		return nil
	}
	n := s.queue[position]
	all := &conflict{}
	n.position = position
	for i := range n.order {
		if s.overBudget() {
			return all
		}
		if s.excludedBy(n, i) != nil {
			continue
		}
		item := n.candidates[i]
		c := s.recall(n, item)
		if c == nil {
			s.steps++
			// No other version of n can fix a conflict that does not involve it.
			c = s.try(n, i)
			if c == nil || s.overBudget() || !c.involves(n) {
				return c
			}
			n.learned[item] = append(n.learned[item], c)
		}
		s.merge(all, c, n)
	}
	return s.blameParents(all, n)
}

// try chooses a candidate and decides the rest of the queue. On failure it
// restores the previous state.
func (s *search) try(n *node, candidate int) *conflict {
	n.chosen = n.candidates[candidate]
	n.index = candidate
	queued := len(s.queue)
	for i := range n.chosen.Edges {
		edge := &n.chosen.Edges[i]
		child := s.node(edge.Component)
		if len(child.demands) == 0 && child.chosen == nil {
			s.queue = append(s.queue, child)
		}
		n.children = append(n.children, child)
		s.addDemand(child, n, edge)
	}
	if s.overBudget() {
		return &conflict{}
	}
	slices.SortFunc(s.queue[queued:], func(a, b *node) int { return cmp.Compare(a.component, b.component) })
	c := s.check(n)
	if c == nil {
		c = s.decide(n.position + 1)
	}
	if c != nil {
		for _, child := range n.children {
			child.demands = child.demands[:len(child.demands)-1]
		}
		n.chosen = nil
		n.children = n.children[:0]
		s.queue = s.queue[:queued]
	}
	return c
}
