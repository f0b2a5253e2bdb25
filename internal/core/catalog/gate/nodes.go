package gate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// A Node is the observed state of a node that a Release needs.
type Node struct {
	ID, Component, Version string
	// Order is the length of the longest path to a node without dependencies.
	Order     int
	DependsOn []string
	// Findings are the node's problems in the catalog and in the registries.
	Findings []Finding
	// Rendered is true if the current input is rendered, or there is nothing to render.
	Rendered bool
	// Failure says why rendering the current input failed.
	Failure string
}

// Evaluate returns the verdict for a planned Release, and the IDs of the nodes that may be
// rendered now. The nodes are the root and everything that it depends on. Nothing may be
// rendered while any node has a Finding.
func Evaluate(root string, nodes []Node) (Verdict, []string) {
	nodes = slices.SortedFunc(slices.Values(nodes), func(a, b Node) int {
		return cmp.Or(cmp.Compare(a.Order, b.Order), cmp.Compare(a.Component, b.Component), cmp.Compare(a.ID, b.ID))
	})
	requiredBy := map[string]string{}
	for _, n := range nodes {
		for _, id := range n.DependsOn {
			requiredBy[id] = n.Component
		}
	}
	complete := !slices.ContainsFunc(nodes, func(n Node) bool { return len(n.Findings) > 0 })

	var blocking []Blocker
	var renderable []string
	awaited := map[string][]string{} // By ID: the unrendered components that its consumers wait for.
	for _, n := range nodes {
		var waitsFor []string
		for _, id := range n.DependsOn {
			waitsFor = append(waitsFor, awaited[id]...)
		}
		slices.Sort(waitsFor)
		waitsFor = slices.Compact(waitsFor)
		awaited[n.ID] = waitsFor
		if !n.Rendered {
			awaited[n.ID] = []string{n.Component + " " + n.Version}
			if complete && len(waitsFor) == 0 {
				renderable = append(renderable, n.ID)
			}
		}
		findings := n.Findings
		if n.ID != root && len(findings) == 0 {
			findings = n.progress(complete, waitsFor)
		}
		for _, f := range findings {
			blocking = append(blocking, Blocker{f, n.Component, n.Version, requiredBy[n.ID]})
		}
	}
	return summarize(blocking, len(nodes)-1), renderable
}

// progress reports a dependency that is not rendered yet.
func (n Node) progress(complete bool, waitsFor []string) []Finding {
	switch {
	case n.Failure != "":
		return []Finding{{DependencyRenderFailed, n.Failure}}
	case n.Rendered || !complete:
		return nil
	case len(waitsFor) > 0:
		return []Finding{{WaitingForDependencies, "waits for " + strings.Join(waitsFor, ", ")}}
	}
	return []Finding{{WaitingForDependencies, "not rendered yet"}}
}

func summarize(blocking []Blocker, dependencies int) Verdict {
	if len(blocking) == 0 {
		if dependencies == 0 {
			return Verdict{Reason: NoDependencies}
		}
		return Verdict{Reason: AllReady}
	}
	first := slices.MinFunc(blocking, func(a, b Blocker) int { return a.Reason.Compare(b.Reason) })
	v := Verdict{Reason: first.Reason, Message: first.String()}
	if len(blocking) > 1 {
		v.Message += fmt.Sprintf(" (and %d more)", len(blocking)-1)
	}
	return v.with(blocking)
}
