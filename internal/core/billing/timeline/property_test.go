package timeline_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/family"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
	"github.com/provider-finops/provider-finops/internal/core/billing/timeline"
)

// A role is something that a tenant pays for all month. Its holder changes with each plan change.
type role struct {
	parent   int // -1 for the root.
	requires []ref.Key
	holder   *subscription
}

type subscription struct {
	gate.Subscription

	ready    bool
	requires []ref.Key
	price    int64

	// from and to are the reference: the time in which it holds its role.
	from, to time.Time
}

type cluster []*subscription

func (c cluster) find(k ref.Key) *subscription {
	return c[slices.IndexFunc(c, func(s *subscription) bool { return s.Key == k })]
}

func (c cluster) input(s *subscription, now time.Time) gate.Input {
	return gate.Input{
		Now: now, Self: s.Subscription, Recorded: gate.Gone[gate.Recorded](),
		Offering: gate.Found(gate.Offering{Ready: true, Terms: gate.Terms{Requires: s.requires}}),
	}
}

func (c cluster) resolve(now time.Time) []timeline.Outcome {
	members := make([]timeline.Member, len(c))
	for i, s := range c {
		members[i] = c.input(s, now).TimelineMember()
	}
	return timeline.Resolve(members, nil, now)
}

// reconcile does what the controller does for one Subscription, and reports whether it changed.
func (c cluster) reconcile(i int, now time.Time) bool {
	s := c[i]
	in, top := c.input(s, now), s
	for top.Parent != nil {
		top = c.find(*top.Parent)
	}
	if s.Parent != nil {
		parent := c.find(*s.Parent)
		in.Parent = gate.Found(gate.Parent{Ready: parent.ready, Deactivated: parent.DeactivatedAt != nil})
	}
	members := make([]family.Member, len(c))
	for n := range c {
		members[n] = c[n].Member()
	}
	in.Root, in.Family, in.Timeline = gate.Found(top.UID), gate.Found(family.New(top.UID, members, nil)), c.resolve(now)[i]

	before, d := *s, gate.Decide(in)
	s.ready, s.LastReason, s.AwaitedStart = d.Kind == gate.Billed, d.Reason, gate.ParseAwaitedStart(d.Message)
	if d.Root != "" {
		s.Root = d.Root
	}
	if d.ActivatedAt != nil {
		s.ActivatedAt = d.ActivatedAt
	}
	if d.DeactivatedAt != nil {
		s.DeactivatedAt = d.DeactivatedAt
	}
	return d.Irreversible() || before.ready != s.ready || before.LastReason != s.LastReason
}

func (c cluster) converge(r *rand.Rand, now time.Time) {
	for changed := true; changed; {
		changed = false
		for _, i := range r.Perm(len(c)) {
			changed = c.reconcile(i, now) || changed
		}
	}
}

// hire gives a role a new holder from a time on.
func hire(c *cluster, r *rand.Rand, roles []role, n int, from time.Time) {
	name := fmt.Sprintf("s%d", len(*c))
	s := &subscription{requires: roles[n].requires, price: 1 + r.Int64N(1e9), from: from, to: day(32)}
	s.UID, s.Key, s.Offering, s.StartsAt = name, key(name), key(fmt.Sprint("o", n)), from
	if parent := roles[n].parent; parent >= 0 {
		s.Parent = &roles[parent].holder.Key
	}
	roles[n].holder, *c = s, append(*c, s)
}

// change replaces the holders of a role and its descendants. Some descendants get no end date.
func change(c *cluster, r *rand.Rand, roles []role, top int, at time.Time) {
	replaced := map[int]bool{}
	for n := top; n < len(roles); n++ {
		if replaced[n] = n == top || replaced[roles[n].parent]; !replaced[n] {
			continue
		}
		if roles[n].holder.to = at; n == top || r.IntN(2) == 0 {
			roles[n].holder.EndsAt = at
		}
		hire(c, r, roles, n, at)
	}
}

// randomChanges returns a family with up to three plan changes in January 2027, and their times.
func randomChanges(r *rand.Rand) (c cluster, times []time.Time) {
	roles := make([]role, 2+r.IntN(5))
	for n := range roles {
		if roles[n].parent = -1; n > 0 {
			roles[n].parent = r.IntN(n)
			for range r.IntN(3) {
				roles[n].requires = append(roles[n].requires, key(fmt.Sprint("o", r.IntN(n))))
			}
		}
		hire(&c, r, roles, n, day(1))
	}
	at := day(1)
	for range 1 + r.IntN(3) {
		at = at.Add(time.Duration(1+r.IntN(200)) * time.Hour).Add(time.Duration(r.IntN(2)*r.IntN(3600)) * time.Second)
		change(&c, r, roles, r.IntN(len(roles)), at)
		times = append(times, at)
	}
	return c, times
}

// However late the controller is, and wherever it is interrupted, each role is paid for
// exactly once in every second of the month, by fee and by usage.
func TestPlanChangeHasNoGapAndNoOverlap(t *testing.T) {
	for seed := range uint64(400) {
		r := rand.New(rand.NewPCG(seed, 0))
		c, times := randomChanges(r)
		if r.IntN(4) > 0 {
			c.converge(r, day(1))
		}
		for _, at := range times {
			now := at.Add(time.Duration(r.IntN(2)*r.IntN(3600)) * time.Second)
			for range r.IntN(3) * r.IntN(len(c)) {
				c.reconcile(r.IntN(len(c)), now)
			}
			c.checkPrediction(t, seed, now)
		}
		c.converge(r, day(31))
		for _, s := range c {
			s.check(t, seed)
		}
	}
}

// checkPrediction checks the ends that a charge run would expect.
func (c cluster) checkPrediction(t *testing.T, seed uint64, now time.Time) {
	t.Helper()
	for i, o := range c.resolve(now) {
		if s := c[i]; !o.End.Equal(s.to) && (!o.End.IsZero() || !s.to.Equal(day(32))) {
			t.Fatalf("seed %d: at %s, %s is expected to end at %s, want %s", seed, now, s.UID, o.End, s.to)
		}
	}
}

func (s *subscription) check(t *testing.T, seed uint64) {
	t.Helper()
	if s.ActivatedAt == nil {
		t.Fatalf("seed %d: %s never started: %s", seed, s.UID, s.LastReason)
	}
	active := tick.ActivePeriod{ActivatedAt: *s.ActivatedAt}
	if s.DeactivatedAt != nil {
		active.DeactivatedAt = *s.DeactivatedAt
	}
	terms, _ := tick.ParseTerms(tick.MonthBoundary, "1", money.Micros(s.price), 0)
	terms.Exact = true
	seconds := s.to.Unix() - s.from.Unix()
	if got, _ := terms.Apply(active).Amount(day(1), day(32)); int64(got) != s.price*seconds/(31*86400) {
		t.Fatalf("seed %d: %s is active in %v and pays %d of %d, want the time from %s to %s", seed, s.UID, active, got, s.price, s.from, s.to)
	}

	// A workload runs all the time. Only the hours of the start and the end can be partial.
	m := charge.Meter{Name: meter.Requestable()[0]}
	calculator := charge.NewCalculator(charge.Terms{Meters: charge.Meters{m}}, active, true)
	for _, edge := range []time.Time{s.from, s.to.Add(-time.Second)} {
		h := edge.Truncate(time.Hour)
		a := charge.Allocation{Start: h, End: h.Add(time.Hour), Readings: []charge.Reading{{Meter: new(meter.Lookup(m.Name))}}}
		want := min(s.to.Unix(), a.End.Unix()) - max(s.from.Unix(), h.Unix())
		if line, err := calculator.Line(&a, h, m, nil); err != nil || line.SpanSeconds != want {
			t.Fatalf("seed %d: %s pays for %d seconds of usage in hour %s, want %d: %v", seed, s.UID, line.SpanSeconds, h, want, err)
		}
	}
}
