package inspect

import (
	"cmp"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
	"github.com/provider-finops/provider-finops/internal/core/billing/timeline"
)

// A Rescheduling is a start or end that a deletion changes at a later date.
type Rescheduling struct {
	UID       string    `json:"uid"`
	Namespace string    `json:"namespace"`
	Name      string    `json:"name"`
	At        time.Time `json:"at"`

	// Reason is why it will end at that time, or NotStarted if it will no longer start then.
	Reason gate.Reason `json:"reason"`
}

func timelineMembers(inputs []gate.Input) []timeline.Member {
	members := make([]timeline.Member, len(inputs))
	for i := range inputs {
		members[i] = inputs[i].TimelineMember()
	}
	return members
}

// schedule sets the timeline of each input, and returns the members that it is computed from.
// It is nil if there are no dates.
func (s *state) schedule(inputs []gate.Input, now time.Time) []timeline.Member {
	if !slices.ContainsFunc(inputs, func(in gate.Input) bool { return !cmp.Or(in.Self.StartsAt, in.Self.EndsAt).IsZero() }) {
		return nil
	}
	members := timelineMembers(inputs)
	for i, outcome := range timeline.Resolve(members, s.removed, now) {
		outcome.Succeeded = nil // The deletion may end the successor.
		inputs[i].Timeline = outcome
	}
	return members
}

// rescheduled returns the starts that ends cancel, and the later ends that they cause.
func (s *state) rescheduled(inputs []gate.Input, members []timeline.Member, ends map[int]gate.Decision, now time.Time) []Rescheduling {
	if members == nil {
		return nil
	}
	for i, d := range ends {
		members[i].DeactivatedAt = *d.DeactivatedAt
		members[i].Waiting = false
	}
	reasons := map[timeline.Cause]gate.Reason{timeline.ParentEnds: gate.ParentDeactivated, timeline.CoverageEnds: gate.CompatibilityRequirementNotMet}
	var all []Rescheduling
	for i, after := range timeline.Resolve(members, s.removed, now) {
		m := &members[i]
		before := inputs[i].Timeline
		r := Rescheduling{UID: m.UID, Namespace: m.Key.Namespace, Name: m.Key.Name}
		switch {
		case !m.DeactivatedAt.IsZero():
		case !before.Start.IsZero() && !after.Start.Equal(before.Start):
			r.At = before.Start
			r.Reason = gate.NotStarted
		case !after.End.Equal(before.End):
			r.At = after.End
			r.Reason = reasons[after.Cause]
		}
		if !r.At.IsZero() {
			all = append(all, r)
		}
	}
	slices.SortFunc(all, func(a, b Rescheduling) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
	return all
}
