package discovery

import (
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
)

// cycle is a path of references that ends at its start.
type cycle []entry.ID

func (c cycle) String() string {
	names := make([]string, len(c))
	for i, id := range c {
		names[i] = id.String()
	}
	return strings.Join(names, " -> ")
}

// dependencyOrder sorts the versions reachable from roots so that referenced versions
// come first. Versions that reach each other are sorted by ID and yield one cycle.
func dependencyOrder(roots []entry.ID, records map[entry.ID]Record) ([]entry.ID, []cycle) {
	g := graph{records: records, index: map[entry.ID]int{}, done: map[entry.ID]bool{}}
	for _, id := range roots {
		if !g.done[id] {
			g.visit(id)
		}
	}
	return g.order, g.cycles
}

// graph holds the state of Tarjan's algorithm for strongly connected components.
type graph struct {
	records      map[entry.ID]Record
	index        map[entry.ID]int // Position on the stack.
	done         map[entry.ID]bool
	stack, order []entry.ID
	cycles       []cycle
}

// visit returns the lowest stack position that id reaches.
func (g *graph) visit(id entry.ID) int {
	if position, ok := g.index[id]; ok {
		return position
	}
	position := len(g.stack)
	g.index[id] = position
	g.stack = append(g.stack, id)
	lowest := position
	for _, next := range g.unfinished(id) {
		if !g.done[next] {
			lowest = min(lowest, g.visit(next))
		}
	}
	if lowest == position {
		members := g.stack[position:]
		slices.SortFunc(members, entry.ID.Compare)
		g.findCycle(members[0])
		for _, member := range members {
			g.done[member] = true
		}
		g.order = append(g.order, members...)
		g.stack = g.stack[:position]
	}
	return lowest
}

// findCycle follows references within id's strongly connected component until one repeats.
func (g *graph) findCycle(id entry.ID) {
	var path cycle
	seen := map[entry.ID]int{}
	for next := []entry.ID{id}; len(next) > 0; next = g.unfinished(next[0]) {
		path = append(path, next[0])
		if start, ok := seen[next[0]]; ok {
			g.cycles = append(g.cycles, path[start:])
			return
		}
		seen[next[0]] = len(path) - 1
	}
}

// unfinished returns the versions that id references and that are not yet ordered.
func (g *graph) unfinished(id entry.ID) (ids []entry.ID) {
	for _, d := range g.records[id].Dependencies {
		next := entry.ID{Component: d.Component, Version: d.ReferencedVersion}
		if record, ok := g.records[next]; ok && !record.Removed() && !g.done[next] {
			ids = append(ids, next)
		}
	}
	return ids
}
