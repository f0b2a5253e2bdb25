package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
	"github.com/provider-finops/provider-finops/internal/core/catalog/version"
)

// A mode says what a candidate contributes to a plan.
type mode int

const (
	absent   mode = iota
	frozen        // Its published nodes, which cannot change.
	previous      // Its published root. Shared dependencies may advance.
	wanted        // The root and lock that it asks for.
)

// A rank groups candidates in the order of their acceptance.
type rank int

const (
	unchanged rank = iota
	changed
	unpublished
)

// An entry is a candidate and the state of its acceptance.
type entry struct {
	Candidate

	name      string // namespace/name.
	root      *member
	locked    map[string]*member // By component.
	approvals []string

	published      Release
	publishedRoot  *Node
	publishedNodes []*Node

	mode    mode
	failure *failure
}

func (e *entry) incumbent() bool { return e.publishedRoot != nil }

func (e *entry) rank() rank {
	switch {
	case !e.incumbent():
		return unpublished
	case e.published.Root != e.Root || e.published.LockDigest != e.Lock.Digest || e.publishedRoot.Namespace != e.Namespace:
		return changed
	default:
		return unchanged
	}
}

// A member is a ComponentVersion with its version and requirements parsed.
type member struct {
	*snapshot.ComponentVersion

	version      version.Version
	valid        bool                  // Whether the tag is a semantic version.
	requirements []version.Requirement // One per dependency.
}

func newMember(cv *snapshot.ComponentVersion) *member {
	v, err := version.Parse(cv.Tag)
	m := &member{ComponentVersion: cv, version: v, valid: err == nil}
	for _, d := range cv.Dependencies {
		requirement, err := version.ParseRequirement(d.Requirement)
		if err != nil {
			return nil
		}
		m.requirements = append(m.requirements, requirement)
	}
	return m
}

func (m *member) source() Source { return Source{m.Ref, m.ManifestDigest} }

// A planner holds the indexed input of one plan.
type planner struct {
	Input

	entries   []*entry // In the order of acceptance.
	members   map[Source]*member
	published map[string]*Node
}

func newPlanner(in Input) *planner {
	p := &planner{Input: in, members: map[Source]*member{}, published: in.Published.byID()}
	inUse := map[Source]bool{}
	roots := map[string]*Node{}
	needed := map[string][]*Node{}
	for i := range in.Published.Nodes {
		n := &in.Published.Nodes[i]
		inUse[n.Source] = true
		roots[n.Instance] = n
		for _, release := range n.Releases {
			needed[release] = append(needed[release], n)
		}
	}
	for _, cv := range in.Versions {
		// A finalizer keeps a published version, but it must not be newly deployed.
		if source := (Source{cv.Ref, cv.ManifestDigest}); !cv.Deleting || inUse[source] {
			p.members[source] = newMember(cv)
		}
	}
	releases := in.Published.byRelease()
	for _, c := range in.Candidates {
		name := c.Release.String()
		e := &entry{
			Candidate: c, name: name, approvals: strings.Fields(strings.ReplaceAll(c.AllowDowngrade, ",", " ")),
			published: releases[c.Release], publishedRoot: roots[name], publishedNodes: needed[name],
		}
		if e.Hold == nil {
			e.Hold = p.load(e)
		}
		p.entries = append(p.entries, e)
	}
	slices.SortFunc(p.entries, func(a, b *entry) int {
		return cmp.Or(cmp.Compare(a.rank(), b.rank()), cmp.Compare(b.Priority, a.Priority), a.Created.Compare(b.Created), a.Release.Compare(b.Release))
	})
	return p
}

// load looks up the root and lock of e, or says why they cannot be used.
func (p *planner) load(e *entry) *Cause {
	if cv := p.Versions[e.Root]; cv != nil {
		e.root = p.members[Source{cv.Ref, cv.ManifestDigest}]
	}
	if e.root == nil {
		return &Cause{NotResolved, fmt.Sprintf("ComponentVersion %s is missing, invalid or being deleted", e.Root)}
	}
	e.locked = make(map[string]*member, len(e.Lock.Entries))
	closure := []*member{e.root}
	for _, l := range e.Lock.Entries {
		m := p.members[Source{l.Ref, l.ManifestDigest}]
		if m == nil || m.Component != l.Component {
			return &Cause{NotResolved, fmt.Sprintf("locked %s %s is missing, being deleted or has different content", l.Component, l.Version)}
		}
		e.locked[l.Component] = m
		closure = append(closure, m)
	}
	for _, m := range closure {
		for _, d := range m.Dependencies {
			if e.locked[d.Component] == nil {
				return &Cause{NotResolved, fmt.Sprintf("the lock has no version of %s, which %s needs", d.Component, m.Component)}
			}
		}
	}
	return nil
}
