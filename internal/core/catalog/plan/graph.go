package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
	"github.com/provider-finops/provider-finops/internal/core/catalog/version"
)

// clusterScope is the scope of nodes that exist once per Target. Other scopes are namespaces.
const clusterScope = ""

// A graph holds every node that the entries might need in their current modes.
type graph struct {
	*planner

	clusterWide map[string]bool // By component.
	slots       map[slotKey]*slot
	roots       []*slot
	conflict    *failure // The first conflict that needs no search.
}

type slotKey struct{ scope, component string }

// A slot is a node whose version is yet to be chosen.
type slot struct {
	slotKey

	id       string
	options  []*option
	instance *entry
	frozen   bool
	// floor is the published node that the slot must not go below, and predecessor the
	// one whose name it keeps. They differ only when several nodes become one.
	floor, predecessor *Node

	visitor  *entry
	ordered  bool
	position int
	demands  []demand
	chosen   *option
}

// An option is a version that a slot may take.
type option struct {
	*member

	children []*slot // One per dependency.
	owner    *entry  // The first entry that offered it.
	approved bool    // May go below the floor.
	wanted   bool    // Named by a current lock, not only published.
}

func nodeID(k slotKey) string {
	switch k.scope {
	case clusterScope:
		return "cluster/" + k.component
	case "cluster":
		return "namespace:cluster/" + k.component
	default:
		return k.scope + "/" + k.component
	}
}

// InClusterScope reports whether all namespaces of the Target share the node.
func (n *Node) InClusterScope() bool { return strings.HasPrefix(n.ID, "cluster/") }

func (n *Node) key() slotKey {
	if n.InClusterScope() {
		return slotKey{clusterScope, n.Component}
	}
	return slotKey{n.Namespace, n.Component}
}

func (p *planner) newGraph() *graph {
	g := &graph{planner: p, clusterWide: p.clusterWideComponents(), slots: map[slotKey]*slot{}}
	for _, e := range p.entries {
		if e.mode == frozen {
			g.freeze(e)
		}
	}
	for _, e := range p.entries {
		switch e.mode {
		case wanted:
			s := g.place(e.Namespace, e.root.Component)
			g.offerLock(s, e.root, e)
			g.claim(s, e)
		case previous:
			g.offerPublished(e)
		case absent, frozen:
		}
	}
	return g
}

// clusterWideComponents includes the published ones: narrowing a scope would
// uninstall a running component.
func (p *planner) clusterWideComponents() map[string]bool {
	components := map[string]bool{}
	for _, n := range p.published {
		if n.ClusterWide {
			components[n.Component] = true
		}
	}
	mark := func(m *member) {
		for _, d := range m.Dependencies {
			if d.ClusterWide {
				components[d.Component] = true
			}
		}
	}
	for _, e := range p.entries {
		if e.mode == wanted {
			mark(e.root)
			for _, m := range e.locked {
				mark(m)
			}
		}
	}
	return components
}

// place returns the slot for a component that is needed from a scope.
func (g *graph) place(scope, component string) *slot {
	if g.clusterWide[component] {
		scope = clusterScope
	}
	return g.slot(slotKey{scope, component})
}

func (g *graph) slot(key slotKey) *slot {
	if s := g.slots[key]; s != nil {
		return s
	}
	s := &slot{slotKey: key, id: nodeID(key)}
	g.slots[key] = s
	same := g.published[s.id]
	s.floor = same
	s.predecessor = same
	if key.scope != clusterScope || !g.clusterWide[key.component] || (same != nil && same.ClusterWide) {
		return s
	}
	// The component becomes cluster-wide, so the slot replaces all its nodes.
	for i := range g.Published.Nodes {
		n := &g.Published.Nodes[i]
		if n.Component != key.component {
			continue
		}
		if s.floor == nil || forward(s.floor.Version, n.Version) {
			s.floor = n
		}
		if same != nil && n.Instance != "" {
			// Only one of the two could keep its name, and Flux would uninstall the other.
			g.fail(s, fmt.Sprintf("%s cannot become cluster-wide: both Release %s and a cluster-wide component already have an installation of it", n.Component, n.Instance))
		}
		if s.predecessor == nil || n.Instance != "" {
			s.predecessor = n
		}
	}
	return s
}

// forward reports whether the change needs no approval. Tags that are not semantic
// versions have no order.
func forward(from, to string) bool {
	if from == to {
		return true
	}
	a, errFrom := version.Parse(from)
	b, errTo := version.Parse(to)
	return errFrom == nil && errTo == nil && version.Forward(a, b)
}

// offer adds m to the versions that s may take.
func (g *graph) offer(s *slot, m *member, e *entry) *option {
	for _, o := range s.options {
		if o.member == m {
			return o
		}
	}
	o := &option{member: m, owner: e}
	for _, d := range m.Dependencies {
		o.children = append(o.children, g.place(s.scope, d.Component))
	}
	if !s.frozen {
		s.options = append(s.options, o)
	}
	return o
}

// offerLock offers a lock only in the scopes that its Release uses, so that it cannot
// change another tenant's namespace.
func (g *graph) offerLock(s *slot, m *member, e *entry) {
	if s.visitor == e {
		return
	}
	s.visitor = e
	o := g.offer(s, m, e)
	o.wanted = true
	ownRoot := m == e.root && s.floor != nil && s.floor.Instance == e.name
	o.approved = o.approved || ownRoot || slices.Contains(e.approvals, m.Component+"@"+m.Tag)
	for _, child := range o.children {
		g.offerLock(child, e.locked[child.component], e)
	}
}

func (g *graph) offerPublished(e *entry) {
	for _, n := range e.publishedNodes {
		s := g.place(n.key().scope, n.Component)
		m := g.members[n.Source]
		if m == nil || m.Component != n.Component {
			g.fail(s, fmt.Sprintf("published %s %s is no longer in the catalog", n.Component, n.Version))
			return
		}
		g.offerWithDependencies(s, n, e)
		if n == e.publishedRoot {
			g.claim(s, e)
		}
	}
}

// offerWithDependencies offers a published node. If it moves to the cluster scope,
// the versions of its dependencies are offered there too.
func (g *graph) offerWithDependencies(s *slot, n *Node, e *entry) {
	m := g.members[n.Source]
	if m == nil || slices.ContainsFunc(s.options, func(o *option) bool { return o.member == m }) {
		return
	}
	g.offer(s, m, e)
	if s.id == n.ID {
		return
	}
	for _, id := range n.DependsOn {
		d := g.published[id]
		g.offerWithDependencies(g.place(s.scope, d.Component), d, e)
	}
}

// freeze fixes the published nodes of e. It does not need their ComponentVersions.
func (g *graph) freeze(e *entry) {
	for _, n := range e.publishedNodes {
		s := g.slot(n.key())
		if s.frozen {
			continue
		}
		if s.scope != clusterScope && g.clusterWide[n.Component] {
			g.fail(g.place(clusterScope, n.Component), fmt.Sprintf(
				"%s cannot become cluster-wide while Release %s uses versions that are no longer in the catalog", n.Component, e.name))
		}
		cv := &snapshot.ComponentVersion{Ref: n.Ref, ManifestDigest: n.ManifestDigest, Component: n.Component, Tag: n.Version}
		s.frozen = true
		s.chosen = &option{member: newMember(cv), owner: e}
		for _, id := range n.DependsOn {
			s.chosen.children = append(s.chosen.children, g.slot(g.published[id].key()))
		}
	}
	g.claim(g.slot(e.publishedRoot.key()), e)
}

// claim makes s the root of e.
func (g *graph) claim(s *slot, e *entry) {
	switch {
	case s.instance != nil:
		g.fail(s, fmt.Sprintf("Releases %s and %s both install %s, which can exist only once %s", s.instance.name, e.name, s.component, s.where()))
	case s.frozen && s.chosen.source() != e.rootSource():
		g.fail(s, fmt.Sprintf("%s must stay at %s while Release %s uses versions that are no longer in the catalog", s.component, s.chosen.Tag, s.chosen.owner.name))
	default:
		g.roots = append(g.roots, s)
		s.instance = e
	}
}

func (e *entry) rootSource() Source {
	if e.mode == wanted {
		return e.root.source()
	}
	return e.publishedRoot.Source
}

// completeOptions settles the options of s and sorts them, preferred first. The
// published version stays an option after the lock that brought it is gone.
func (g *graph) completeOptions(s *slot) {
	if s.instance != nil {
		s.options = slices.DeleteFunc(s.options, func(o *option) bool { return o.source() != s.instance.rootSource() })
		return
	}
	var published Source
	if s.floor != nil {
		published = s.floor.Source
		g.offerWithDependencies(s, s.floor, nil)
	}
	rendered := g.members[g.rendered[s.id]]
	if rendered != nil {
		g.offer(s, rendered, nil)
	}
	downgrade := slices.ContainsFunc(s.options, func(o *option) bool { return o.approved })
	slices.SortFunc(s.options, func(a, b *option) int {
		return cmp.Or(
			trueFirst(a.member == rendered, b.member == rendered),
			trueFirst(downgrade && a.wanted, downgrade && b.wanted),
			version.BestFirst(a.version, b.version),
			trueFirst(a.wanted, b.wanted),
			// A copy of the same version in another catalog must not replace the running one.
			trueFirst(a.source() == published, b.source() == published),
			a.Ref.Compare(b.Ref))
	})
}

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	default:
		return 1
	}
}
