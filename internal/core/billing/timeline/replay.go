package timeline

import (
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// A replay applies the dates of one family at a time. The integers are positions in members.
type replay struct {
	members []Member
	removed map[ref.Key]ref.Key
	byKey   map[ref.Key]int
	out     []Outcome

	family    []int
	providers map[ref.Key][]int // By Offering.
}

// A state reports whether a member counts as active.
type state func(i int) bool

func reached(date, t time.Time) bool { return !date.IsZero() && !date.After(t) }

func (r *replay) run(now time.Time) {
	r.providers = map[ref.Key][]int{}
	var instants []time.Time
	for _, i := range r.family {
		m := &r.members[i]
		r.providers[m.Offering] = append(r.providers[m.Offering], i)
		instants = append(instants, m.EndsAt)
		if m.Waiting && !m.StartsAt.IsZero() {
			instants = append(instants, hour.Later(m.StartsAt, m.CreatedAt))
		}
	}
	slices.SortFunc(instants, time.Time.Compare)
	for _, t := range slices.CompactFunc(instants, time.Time.Equal) {
		if !t.IsZero() {
			r.step(t)
		}
	}

	present := r.remains(now)
	successor := func(i int) bool { return present(i) && (!r.members[i].StartsAt.IsZero() || !r.out[i].Start.IsZero()) }
	for _, i := range r.family {
		r.out[i].Unsupported = !r.supported(i, present)
		r.out[i].Succeeded = slices.DeleteFunc(slices.Clone(r.members[i].Requires), func(o ref.Key) bool { return !r.covered(i, o, successor) })
	}
	for _, i := range r.family {
		if o := &r.out[i]; !o.End.IsZero() {
			o.End = hour.Later(o.End, r.members[i].ActivatedAt)
		}
	}
}

// step applies the changes of one instant. An end can take away what a start relied on, so
// the starts are decided again until nothing else ends.
func (r *replay) step(t time.Time) {
	before := r.remains(t.Add(-time.Second))
	for _, i := range r.family {
		if r.members[i].EndsAt.Equal(t) && before(i) {
			r.out[i].End = t
			r.out[i].Cause = OwnDate
		}
	}
	for started := r.start(t); r.cascade(t); started = r.start(t) {
		for _, i := range started {
			r.out[i].Start = time.Time{}
			r.out[i].Confirmed = false
		}
	}
}

// start starts the members that can, and returns them.
func (r *replay) start(t time.Time) (started []int) {
	active := r.activeAt(t)
	recorded := func(i int) bool { return active(i) && !r.members[i].ActivatedAt.IsZero() }
	for count := -1; count < len(started); {
		count = len(started)
		for _, i := range r.family {
			if r.due(i, t) && r.supported(i, active) {
				r.out[i].Confirmed = r.supported(i, recorded)
				r.out[i].Start = t
				started = append(started, i)
			}
		}
	}
	return started
}

// due reports whether the member's own dates allow a start at t. One without a start date
// follows only a relative that starts at t.
func (r *replay) due(i int, t time.Time) bool {
	m := &r.members[i]
	if !m.Waiting || !r.out[i].Start.IsZero() || m.CreatedAt.After(t) || m.StartsAt.After(t) || reached(m.EndsAt, t) {
		return false
	}
	return !m.StartsAt.IsZero() || !r.supported(i, r.activeAt(t.Add(-time.Second)))
}

// cascade ends the members that lose their parent or coverage at t, and reports whether
// there are any. A loss at another time is not caused by this date.
func (r *replay) cascade(t time.Time) (ended bool) {
	before := r.remains(t.Add(-time.Second))
	after := r.remains(t)
	for _, i := range r.family {
		if !before(i) || !r.out[i].End.IsZero() {
			continue
		}
		m := &r.members[i]
		lost := func(o ref.Key) bool { return !r.covered(i, o, after) && r.covered(i, o, before) }
		switch parent, exists := r.parent(i); {
		case exists && !m.Orphan && before(parent) && !after(parent):
			r.out[i].End = t
			r.out[i].Cause = ParentEnds
			ended = true
		case !m.ActivatedAt.After(t) && slices.ContainsFunc(m.Requires, lost):
			r.out[i].End = t
			r.out[i].Cause = CoverageEnds
			ended = true
		}
	}
	return ended
}

// remains treats every activated member that has not ended by t as active, even one that was
// activated after t. The provider that took over at t may since have been replaced and removed, so
// its replacement must count instead.
func (r *replay) remains(t time.Time) state {
	return func(i int) bool {
		m := &r.members[i]
		o := &r.out[i]
		return (!m.ActivatedAt.IsZero() || reached(o.Start, t)) && !reached(m.DeactivatedAt, t) && !reached(o.End, t)
	}
}

func (r *replay) activeAt(t time.Time) state {
	remains := r.remains(t)
	return func(i int) bool { return remains(i) && !r.members[i].ActivatedAt.After(t) }
}

// supported reports whether the member has its parent and all required Offerings.
func (r *replay) supported(i int, active state) bool {
	if parent, exists := r.parent(i); !r.members[i].Parent.IsZero() && (!exists || !active(parent)) {
		return false
	}
	return !slices.ContainsFunc(r.members[i].Requires, func(o ref.Key) bool { return !r.covered(i, o, active) })
}

func (r *replay) covered(i int, offering ref.Key, active state) bool {
	return slices.ContainsFunc(r.providers[offering], func(p int) bool { return p != i && active(p) && !r.descends(p, r.members[i].Key) })
}

func (r *replay) parent(i int) (int, bool) {
	parent, exists := r.byKey[r.members[i].Parent]
	return parent, exists && parent != i
}

func (r *replay) descends(i int, ancestor ref.Key) bool {
	key := r.members[i].Parent
	for range len(r.members) + len(r.removed) { // A longer path is a cycle.
		if key == ancestor || key.IsZero() {
			break
		}
		if next, exists := r.byKey[key]; exists {
			key = r.members[next].Parent
		} else {
			key = r.removed[key]
		}
	}
	return key == ancestor
}
