package family

import (
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// A Family is the set of Subscriptions that share a root ancestor through
// spec.parent. If an Offering requires another, a member of the family must
// subscribe to that one; the member then covers the requirement.
type Family struct {
	members map[ref.Key]Member

	// active indexes the active members by Offering.
	active map[ref.Key][]ref.Key

	// removed holds the parents of members that no longer exist.
	removed map[ref.Key]ref.Key
}

// New returns the family of the given root UID, ignoring members with a different
// or empty root. removed maps Subscriptions that no longer exist to their
// parents, so ancestry can be traced through them. It may be nil.
func New(root string, members []Member, removed map[ref.Key]ref.Key) Family {
	f := Family{members: make(map[ref.Key]Member, len(members)), active: map[ref.Key][]ref.Key{}, removed: removed}
	for _, m := range members {
		if m.Root == root {
			f.members[m.Key] = m
		}
	}
	for k, m := range f.members {
		if m.Active {
			f.active[m.Offering] = append(f.active[m.Offering], k)
		}
	}
	return f
}

// Provider returns the member that covers a required Offering for dependent: an
// active Subscription to that Offering that is neither dependent nor one of its
// descendants. If several qualify, it returns the first by namespace and name.
func (f Family) Provider(dependent Member, offering ref.Key) (Member, bool) {
	var provider Member
	var found bool
	for _, k := range f.active[offering] {
		m := f.members[k]
		if m.Key == dependent.Key || m.UID == dependent.UID {
			continue
		}
		if found && ref.Compare(provider.Key, m.Key) < 0 || f.isDescendant(m, dependent) {
			continue
		}
		provider = m
		found = true
	}
	return provider, found
}

// Uncovered returns the first required Offering that has no provider, or false if
// all are covered.
func (f Family) Uncovered(dependent Member, required []ref.Key) (ref.Key, bool) {
	for _, offering := range required {
		if _, ok := f.Provider(dependent, offering); !ok {
			return offering, true
		}
	}
	return ref.Key{}, false
}

// isDescendant reports whether m descends from ancestor. It returns false at an
// unknown link, because a wrong guess would deactivate a covered Subscription.
func (f Family) isDescendant(m, ancestor Member) bool {
	parent := m.Parent
	for range len(f.members) + len(f.removed) + 1 { // A longer path is a cycle.
		if parent == ancestor.Key {
			return true
		}
		if next, ok := f.members[parent]; ok {
			parent = next.Parent
			continue
		}
		next, ok := f.removed[parent]
		if !ok {
			return false
		}
		parent = next
	}
	return false
}
