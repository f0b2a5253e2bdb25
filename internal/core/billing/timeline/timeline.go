// Package timeline computes when the start and end dates of a family activate and
// deactivate its members.
//
// The dates are replayed in order, and all changes of one instant apply together. A member
// that starts at the instant at which another ends therefore takes over its role without
// a gap. The result does not depend on how many of the changes the controller has
// recorded, or on when it did, so the controller, the charge run and the reports agree.
package timeline

import (
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// A Member is a Subscription. Its times are whole seconds, and zero if unset.
type Member struct {
	UID           string
	Key, Offering ref.Key
	Parent        ref.Key // Zero for a root.
	Root          string  // Empty until it is recorded.

	Requires []ref.Key
	Orphan   bool // It outlives its parent.

	ActivatedAt, DeactivatedAt time.Time
	StartsAt, EndsAt           time.Time

	// Waiting is true if nothing but dates and relatives has kept it from activating.
	Waiting bool

	// CreatedAt is the earliest possible start.
	CreatedAt time.Time
}

// Dated reports whether the member has a start or end date.
func (m *Member) Dated() bool { return !m.StartsAt.IsZero() || !m.EndsAt.IsZero() }

// A Cause is why a member ends.
type Cause int

// The causes of an end.
const (
	OwnDate Cause = iota
	ParentEnds
	CoverageEnds
)

// An Outcome is what the dates mean for one member. The zero value means nothing.
type Outcome struct {
	// Start is when a waiting member activates, and End when a member is deactivated. They
	// may be past or future, and are zero if no date causes them.
	Start, End time.Time
	Cause      Cause

	// Confirmed is true if the relatives that Start depends on have been activated.
	Confirmed bool

	// Succeeded lists the required Offerings that a relative provides now by its start
	// date, even if the controller has not activated it yet.
	Succeeded []ref.Key

	// Unsupported is true if the parent or a required Offering is not available now,
	// even if the controller has not recorded that yet.
	Unsupported bool
}

// Resolve returns the outcome of each member, in the same order. The members may be of
// several families, and must include the ancestors and providers of those whose outcome is
// used. removed maps ancestors that no longer exist to their parents, and may be nil.
func Resolve(members []Member, removed map[ref.Key]ref.Key, now time.Time) []Outcome {
	r := replay{members: members, removed: removed, out: make([]Outcome, len(members)), byKey: make(map[ref.Key]int, len(members))}
	for i := range members {
		r.byKey[members[i].Key] = i
	}
	for _, r.family = range r.families() {
		if slices.ContainsFunc(r.family, func(i int) bool { return members[i].Dated() }) {
			r.run(now)
		}
	}
	return r.out
}

// families groups the members by root, parents first. A member without a recorded root is
// in the family of its parent.
func (r *replay) families() map[string][]int {
	children := map[ref.Key][]int{}
	var order []int
	for i := range r.members {
		if _, exists := r.parent(i); exists {
			children[r.members[i].Parent] = append(children[r.members[i].Parent], i)
		} else {
			order = append(order, i)
		}
	}
	roots := make([]string, len(r.members))
	families := map[string][]int{}
	for n := 0; n < len(order); n++ {
		i := order[n]
		switch parent, exists := r.parent(i); {
		case r.members[i].Root != "":
			roots[i] = r.members[i].Root
		case exists:
			roots[i] = roots[parent]
		default:
			roots[i] = r.members[i].UID
		}
		families[roots[i]] = append(families[roots[i]], i)
		if key := r.members[i].Key; r.byKey[key] == i {
			order = append(order, children[key]...)
		}
	}
	return families
}
