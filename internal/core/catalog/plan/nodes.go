package plan

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"
)

const (
	// maxName leaves room for a digest suffix within the 63 characters of a label value.
	maxName      = 53
	maxNamespace = 63
)

// plan converts the decided slots.
func (g *graph) plan() Plan {
	var p Plan
	users := map[*slot][]string{}
	for _, root := range g.roots {
		e := root.instance
		for s := range root.closure(map[*slot]bool{}) {
			users[s] = append(users[s], e.name)
		}
		r := Release{Ref: e.Release, Root: e.Root, LockDigest: e.Lock.Digest}
		if e.mode != wanted {
			r.Root = e.published.Root
			r.LockDigest = e.published.LockDigest
		}
		p.Releases = append(p.Releases, r)
	}
	successors := map[string]string{}
	for s, releases := range users {
		slices.Sort(releases)
		p.Nodes = append(p.Nodes, g.node(s, releases))
		successors[s.id] = s.id
		if s.predecessor != nil {
			successors[s.predecessor.ID] = s.id
		}
	}
	p.Nodes = append(p.Nodes, g.unusedNodes(successors)...)
	slices.SortFunc(p.Nodes, func(a, b Node) int { return cmp.Compare(a.ID, b.ID) })
	slices.SortFunc(p.Releases, func(a, b Release) int { return a.Ref.Compare(b.Ref) })

	nodes := p.byID()
	for _, n := range nodes {
		setOrder(n, nodes)
	}
	return p
}

func (g *graph) node(s *slot, releases []string) Node {
	n := Node{
		Source: s.chosen.source(), ID: s.id, Namespace: s.namespace(), Component: s.component, Version: s.chosen.Tag,
		ClusterWide: s.scope == clusterScope && g.clusterWide[s.component], Releases: releases,
	}
	if s.instance != nil {
		n.Instance = s.instance.name
	}
	if before := s.predecessor; before != nil {
		n.Name = before.Name
		if len(releases) == 1 && n.Instance != "" {
			n.IdleSince = before.IdleSince
		}
	} else {
		n.Name = nodeName(s.id)
	}
	for _, child := range s.chosen.children {
		n.DependsOn = append(n.DependsOn, child.id)
	}
	slices.Sort(n.DependsOn)
	n.DependsOn = slices.Compact(n.DependsOn)
	return n
}

func (s *slot) namespace() string {
	switch {
	case s.scope != clusterScope:
		return s.scope
	case s.instance != nil && s.instance.mode == wanted:
		return s.instance.Namespace
	case s.instance != nil:
		return s.instance.publishedRoot.Namespace
	case s.predecessor != nil && s.predecessor.ID == s.id:
		// Moving a workload reinstalls it, so it stays where a former Release put it.
		return s.predecessor.Namespace
	default:
		return cmp.Or(slug(path.Base(s.component), maxNamespace), nodeName(s.id))
	}
}

// unusedNodes returns the published nodes that no Release needs but that must stay.
// Flux prunes in no particular order, so a node outlives its last dependant by the
// prune delay. successors maps published IDs to their IDs in the new plan.
func (p *planner) unusedNodes(successors map[string]string) []Node {
	var unused []Node
	hasDependant := p.Published.dependencies()
	for _, n := range p.Published.Nodes {
		delayed := !n.IdleSince.IsZero() && p.Now.Before(n.IdleSince.Add(p.PruneDelay))
		if successors[n.ID] == "" && (hasDependant[n.ID] || delayed) {
			n.Instance = ""
			n.Releases = nil
			n.Order = 0
			n.Artifact = Artifact{}
			unused = append(unused, n)
			successors[n.ID] = n.ID
		}
	}
	for i, n := range unused {
		var ids []string
		for _, id := range n.DependsOn {
			ids = append(ids, successors[id])
		}
		slices.Sort(ids)
		unused[i].DependsOn = slices.Compact(ids)
	}
	return unused
}

// NextPrune returns when the first unused node of a published plan can be removed,
// or the zero time.
func (p Plan) NextPrune(delay time.Duration) time.Time {
	var next time.Time
	hasDependant := p.dependencies()
	for _, n := range p.Nodes {
		if due := n.IdleSince.Add(delay); len(n.Releases) == 0 && !hasDependant[n.ID] && (next.IsZero() || due.Before(next)) {
			next = due
		}
	}
	return next
}

// setOrder terminates because the search rejects cycles, and Validate rejects them in
// a published plan.
func setOrder(n *Node, nodes map[string]*Node) int {
	if n.Order == 0 {
		for _, id := range n.DependsOn {
			n.Order = max(n.Order, setOrder(nodes[id], nodes)+1)
		}
	}
	return n.Order
}

func nodeName(id string) string {
	hash := sha256.Sum256([]byte(id))
	suffix := fmt.Sprintf("-%x", hash[:4])
	return slug(id, maxName-len(suffix)) + suffix
}

func slug(text string, limit int) string {
	words := strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return (r < 'a' || r > 'z') && (r < '0' || r > '9') })
	text = strings.Join(words, "-")
	return strings.TrimRight(text[:min(len(text), limit)], "-")
}
