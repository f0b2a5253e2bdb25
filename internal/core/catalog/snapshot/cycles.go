package snapshot

import (
	"cmp"
	"slices"
)

// DeclaredCycle returns the shortest dependency cycle through i in which each member
// references the exact version of the next, or nil. It starts at its first member in
// name order, so that all members report the same path.
func (i *Item) DeclaredCycle() []*Item {
	if i.cycleGroup == 0 {
		return nil
	}
	if i.original != nil {
		return i.original.DeclaredCycle()
	}
	parent := map[*Item]*Item{}
	for queue := []*Item{i}; parent[i] == nil; queue = queue[1:] {
		for _, next := range queue[0].references {
			if next.cycleGroup == i.cycleGroup && parent[next] == nil {
				parent[next] = queue[0]
				queue = append(queue, next)
			}
		}
	}
	cycle := []*Item{i}
	for member := parent[i]; member != i; member = parent[member] {
		cycle = append(cycle, member)
	}
	slices.Reverse(cycle)
	return StartAtSmallest(cycle)
}

// StartAtSmallest rotates a cycle to start at its first member in name order.
func StartAtSmallest(cycle []*Item) []*Item {
	start := slices.Index(cycle, slices.MinFunc(cycle, func(a, b *Item) int {
		return cmp.Or(cmp.Compare(a.Component, b.Component), cmp.Compare(a.Tag, b.Tag))
	}))
	return slices.Concat(cycle[start:], cycle[:start])
}

// CycleGroup returns 0 if no choice of versions puts a component on a cycle.
// Components that might share a cycle have the same nonzero group.
func (c *Catalog) CycleGroup(component string) int { return c.cycleGroup[component] }

// markDeclaredCycles links each item to the exact versions that it references in its
// namespace, and sets cycleGroup on the items that form a cycle.
func markDeclaredCycles(items []*Item) {
	type identity struct{ namespace, component, tag string }
	byIdentity := make(map[identity]*Item, len(items))
	for _, item := range items {
		// If several objects have one identity, take the one that the resolver prefers.
		id := identity{item.Ref.Namespace, item.Component, item.Tag}
		if other := byIdentity[id]; other == nil || bestFirst(item, other) < 0 {
			byIdentity[id] = item
		}
	}
	graph := map[*Item][]*Item{}
	for _, item := range items {
		for _, d := range item.Dependencies {
			if d.ReferencedVersion == "" {
				continue
			}
			if target := byIdentity[identity{item.Ref.Namespace, d.Component, d.ReferencedVersion}]; target != nil {
				item.references = append(item.references, target)
				graph[item] = item.references
			}
		}
	}
	for item, group := range cycleGroups(graph) {
		item.cycleGroup = group
	}
}

// componentCycleGroups uses the reversed graph, which has the same groups.
func componentCycleGroups(dependents map[string][]*Item) map[string]int {
	graph := make(map[string][]string, len(dependents))
	for component, items := range dependents {
		var from []string
		for _, item := range items {
			if len(from) == 0 || from[len(from)-1] != item.Component {
				from = append(from, item.Component)
			}
		}
		graph[component] = from
	}
	return cycleGroups(graph)
}

// cycleGroups maps each vertex on a cycle to a positive number that identifies
// its strongly connected component. It is Tarjan's algorithm.
func cycleGroups[V comparable](graph map[V][]V) map[V]int {
	groups := map[V]int{}
	index := map[V]int{}
	done := map[V]bool{}
	var stack []V
	var visit func(V) int
	visit = func(v V) int {
		if index[v] != 0 {
			return index[v]
		}
		low := len(index) + 1
		bottom := len(stack)
		index[v] = low
		stack = append(stack, v)
		for _, next := range graph[v] {
			if !done[next] {
				low = min(low, visit(next))
			}
		}
		if low < index[v] {
			return low
		}
		cyclic := len(stack) > bottom+1 || slices.Contains(graph[v], v)
		for _, member := range stack[bottom:] {
			done[member] = true
			if cyclic {
				groups[member] = low
			}
		}
		stack = stack[:bottom]
		return low
	}
	for v := range graph {
		visit(v)
	}
	return groups
}
