package cascade

import (
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// A binding is a map key for one Offering within one tree of Subscriptions, identified
// by the UID of its root. If an Offering requires another, only a Subscription in the
// same tree can provide it.
type binding struct {
	root     string
	offering ref.Key
}

// links indexes a Cluster by the ways in which one Subscription depends on another: as
// its child, through its targetRef, or by requiring its Offering. The integers are
// positions in Cluster.Subscriptions.
type links struct {
	Cluster

	byKey      map[ref.Key]int
	children   map[ref.Key][]int
	targetedBy map[ref.Key][]int
	providers  map[binding][]int              // Subscribed to the Offering.
	dependents map[binding][]int              // Requiring the Offering.
	parents    map[string]map[ref.Key]ref.Key // By root, including removed ancestors.
}

func newLinks(c Cluster) *links {
	l := &links{
		Cluster: c, byKey: make(map[ref.Key]int, len(c.Subscriptions)), children: map[ref.Key][]int{}, targetedBy: map[ref.Key][]int{},
		providers: map[binding][]int{}, dependents: map[binding][]int{}, parents: map[string]map[ref.Key]ref.Key{},
	}
	for i, in := range c.Subscriptions {
		m := in.Self.Member()
		l.byKey[m.Key] = i
		l.children[m.Parent] = append(l.children[m.Parent], i)
		if target, ok := gate.TargetSubscription(in.Self.Target); ok {
			l.targetedBy[target] = append(l.targetedBy[target], i)
		}
		own := binding{m.Root, m.Offering}
		if m.Active {
			l.providers[own] = append(l.providers[own], i)
		}
		for _, offering := range in.Requirements() {
			required := binding{m.Root, offering}
			l.dependents[required] = append(l.dependents[required], i)
		}
		l.addParent(m.Root, m.Key, m.Parent)
	}
	return l
}

// addParent records the parent of child, and continues upward through ancestors that no
// longer exist. An existing Subscription takes precedence over a removed one of the same name.
func (l *links) addParent(root string, child, parent ref.Key) {
	if l.parents[root] == nil {
		l.parents[root] = map[ref.Key]ref.Key{}
	}
	for {
		l.parents[root][child] = parent
		next, removed := l.Removed[parent]
		if _, known := l.parents[root][parent]; known || !removed {
			return
		}
		child = parent
		parent = next
	}
}
