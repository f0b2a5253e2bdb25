package charge

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
	"github.com/provider-finops/provider-finops/internal/testkit/reference"
)

// A fakeStore models what a charge run persists for one Subscription: its rows,
// its latest final hour (watermark) and whether its finalizer was removed
// (released). Like the database, it commits batches atomically, never changes a
// final row, and deletes provisional rows in a batch's range that the batch omits.
type fakeStore struct {
	rows      map[rowKey]Row
	watermark time.Time
	released  bool
}

type rowKey struct {
	window time.Time
	source meter.Name
}

func newStore() *fakeStore { return &fakeStore{rows: map[rowKey]Row{}} }

// commit stores a batch that covers the hours in [first, end).
func (s *fakeStore) commit(rows []Row, first, end, watermark time.Time) {
	inBatch := map[rowKey]bool{}
	for _, row := range rows {
		inBatch[rowKey{row.Window, row.Source}] = true
	}
	maps.DeleteFunc(s.rows, func(at rowKey, row Row) bool {
		return !row.Finalized && !at.window.Before(first) && at.window.Before(end) && !inBatch[at]
	})
	for _, row := range rows {
		at := rowKey{row.Window, row.Source}
		if existing, ok := s.rows[at]; !ok || !existing.Finalized {
			s.rows[at] = row
		}
	}
	if watermark.After(s.watermark) {
		s.watermark = watermark
	}
}

// dump formats the final rows and the release state. It omits zero rows after the
// deactivation, because their number depends on when the release happened.
func (s *fakeStore) dump(ended time.Time) []string {
	var lines []string
	for at, row := range s.rows {
		waited := row.Amount == 0 && !ended.IsZero() && at.window.After(ended)
		if row.Finalized && !waited {
			lines = append(lines, fmt.Sprintf("%s %s %d", at.window.Format(time.RFC3339), at.source, row.Amount))
		}
	}
	slices.SortFunc(lines, cmp.Compare[string])
	return append(lines, fmt.Sprintf("released %t", s.released))
}

// A scenario is one Subscription with its provisional and final allocations.
type scenario struct {
	sub         reference.Subscription
	begin       time.Time
	hours       int
	deletion    time.Time // Zero if never deleted.
	provisional map[time.Time][]reference.Allocation
	final       map[time.Time][]reference.Allocation
	delay       time.Duration // Time until a closed hour's allocations are final.
	ids         map[*reference.PriceBook]int64
	books       PriceBooks
}

func randomScenario(r *rand.Rand) *scenario {
	sc := &scenario{
		begin: randomHour(r), hours: 6 + r.IntN(30), delay: time.Duration(r.IntN(5)) * time.Hour,
		provisional: map[time.Time][]reference.Allocation{}, final: map[time.Time][]reference.Allocation{},
		ids: map[*reference.PriceBook]int64{}, books: PriceBooks{},
	}
	sc.sub = reference.RandomSubscription(r, sc.begin, max(2, sc.hours/2))
	sc.deletion = sc.sub.Deactivated
	drawn := []*reference.PriceBook{reference.RandomPriceBook(r), reference.RandomPriceBook(r)}
	for i, b := range drawn {
		id := int64(i) + 1
		sc.ids[b], sc.books[id] = id, PriceBook{ID: id, Currency: "EUR", Rates: Rates{}}
		for m, rate := range b.Rates {
			sc.books[id].Rates[meter.Name(m)] = money.Micros(rate)
		}
	}
	for n := range sc.hours {
		window := sc.begin.Add(time.Duration(n) * hour.Length)
		sc.final[window] = reference.RandomRows(r, window, drawn, r.IntN(4))
		sc.provisional[window] = sc.final[window][:r.IntN(len(sc.final[window])+1)]
	}
	return sc
}

// subscriptionAt returns the Subscription's state at the given time.
func (sc *scenario) subscriptionAt(now time.Time) reference.Subscription {
	sub := sc.sub
	if sub.Deactivated.After(now) {
		sub.Deactivated = time.Time{}
	}
	return sub
}

// A step is one transaction of a run, or one write to the API server.
type step func()

// steps returns a run's steps in the collector's order: batches of past hours, the
// hour in progress, the remaining fee of a deleted Subscription, and its release.
// The run was scheduled for the hour pinned and executes at clock, which is later
// for a retry.
func (sc *scenario) steps(t *testing.T, s *fakeStore, pinned, clock time.Time, batch int) []step {
	sub := sc.subscriptionAt(clock)
	if s.released || sub.Activated.After(clock) {
		return nil
	}
	bill := billOf(t, sub)
	run := Run{Hour: pinned, FinalBefore: hour.Of(clock.Add(-sc.delay))}
	if run.FinalBefore.After(pinned) {
		run.FinalBefore = pinned
	}
	usage := func(window time.Time) []Usage {
		if window.Before(hour.Of(clock.Add(-sc.delay))) {
			return sumUsage(sub, sc.final[window], sc.ids)
		}
		return sumUsage(sub, sc.provisional[window], sc.ids)
	}
	must := func(rows []Row, err error) []Row {
		if err != nil {
			t.Fatal(err)
		}
		return rows
	}
	input := FinalizerInput{Run: run, ActivePeriod: tick.ActivePeriod{ActivatedAt: sub.Activated, DeactivatedAt: sub.Deactivated}, Calculator: &bill}
	releasable := !sub.Deactivated.IsZero() && FinalizerGates.Check(input) == Blocker{}

	windows := bill.Windows(run, s.watermark)
	var steps []step
	for first := windows.First; first.Before(windows.End); first = first.Add(time.Duration(batch) * hour.Length) {
		part := windows.Within(first, first.Add(time.Duration(batch)*hour.Length))
		steps = append(steps, func() {
			var rows []Row
			part.Each(func(window time.Time) bool {
				rows = append(rows, must(bill.ClosedRows(run, window, usage(window), sc.books, ""))...)
				return true
			})
			through, _ := bill.FinalThrough(run, part)
			s.commit(rows, part.First, part.End, through)
		})
	}
	if windows.Current && !releasable {
		steps = append(steps, func() {
			s.commit(must(bill.CurrentRows(run, usage(pinned), sc.books, "")), pinned, pinned.Add(hour.Length), time.Time{})
		})
	}
	if releasable {
		steps = append(steps,
			func() {
				s.commit(must(bill.CloseOut(run, "")), hour.Of(sub.Deactivated), sub.Deactivated.AddDate(100, 0, 0), time.Time{})
			},
			func() { s.released = true })
	}
	return steps
}

// wantAmounts returns the reference amounts for the hours before finalEnd and, if
// released, for the last fee period.
func (sc *scenario) wantAmounts(released bool, finalEnd time.Time) map[rowKey]string {
	want := map[rowKey]string{}
	end := sc.sub.Deactivated
	if sc.sub.Fee != nil && !end.IsZero() {
		end = sc.sub.Fee.Snap(sc.sub.Activated, sc.sub.Deactivated)
	}
	for window := hour.Of(sc.sub.Activated); window.Before(finalEnd); window = window.Add(hour.Length) {
		if !end.IsZero() && !window.Before(end) {
			break
		}
		for source, amount := range sc.sub.Hour(window, sc.final[window]) {
			want[rowKey{window, meter.Name(source)}] = amount.String()
		}
	}
	if released && sc.sub.Fee != nil {
		if last := end.Add(-time.Second).Truncate(time.Hour); !last.Before(finalEnd) {
			amount := sc.sub.Between(last, last.Add(time.Hour))
			if amount.Sign() > 0 {
				want[rowKey{last, meter.Subscription}] = amount.String()
			}
		}
	}
	return want
}

// TestInterleavings simulates skipped, repeated and late runs with random batch
// sizes and crashes. Final rows must match both fault-free hourly runs and the
// reference, must never change, and must be complete before the release.
func TestInterleavings(t *testing.T) {
	crashes, released := 0, 0
	for n := range *caseCount / 10 {
		r := rand.New(rand.NewPCG(*seed, uint64(n)))
		sc := randomScenario(r)
		last := sc.begin.Add(time.Duration(sc.hours+6) * hour.Length)

		baseline := newStore()
		for now := sc.begin; !now.After(last); now = now.Add(hour.Length) {
			for _, do := range sc.steps(t, baseline, now, now, 24) {
				do()
			}
		}

		faulty := newStore()
		for now := sc.begin; now.Before(last); now = now.Add(hour.Length) {
			for range r.IntN(4) {
				pinned := now.Add(-time.Duration(r.IntN(4)/2*r.IntN(5)) * hour.Length)
				steps := sc.steps(t, faulty, pinned, now, 1+r.IntN(24))
				until := len(steps)
				if r.IntN(2) == 0 && until > 0 {
					until = r.IntN(until)
					crashes++
				}
				for _, do := range steps[:until] {
					before := maps.Clone(faulty.rows)
					do()
					sc.checkInvariants(t, n, before, faulty)
				}
			}
		}
		for range 2 { // The second run must be a no-op.
			for _, do := range sc.steps(t, faulty, last, last, 24) {
				do()
			}
		}

		if want, got := baseline.dump(sc.sub.Deactivated), faulty.dump(sc.sub.Deactivated); !slices.Equal(want, got) {
			t.Fatalf("seed %d, case %d %+v: without faults %v, with faults %v", *seed, n, sc.sub, want, got)
		}
		if faulty.released {
			released++
		}
		sc.checkResult(t, n, faulty, last)
	}
	if crashes < *caseCount/10 || released < *caseCount/100 {
		t.Errorf("too few samples: %d crashes and %d releases", crashes, released)
	}
}

// checkInvariants verifies that a step changed no final row, and that a released
// Subscription is fully charged.
func (sc *scenario) checkInvariants(t *testing.T, n int, before map[rowKey]Row, s *fakeStore) {
	t.Helper()
	for at, row := range before {
		if now, ok := s.rows[at]; row.Finalized && (!ok || now.Amount != row.Amount || !now.Finalized) {
			t.Fatalf("seed %d, case %d %+v: the final row %v has changed from %+v to %+v", *seed, n, sc.sub, at, row, now)
		}
	}
	if !s.released {
		return
	}
	for at, amount := range sc.wantAmounts(true, hour.Of(sc.sub.Deactivated).Add(hour.Length)) {
		if row, ok := s.rows[at]; !ok || !row.Finalized || fmt.Sprint(row.Amount) != amount {
			t.Fatalf("seed %d, case %d %+v: released while %v is %+v, should be %s", *seed, n, sc.sub, at, row, amount)
		}
	}
}

// checkResult compares the final rows with the reference.
func (sc *scenario) checkResult(t *testing.T, n int, s *fakeStore, last time.Time) {
	t.Helper()
	finalEnd := last
	if bill := billOf(t, sc.sub); bill.Metered() {
		finalEnd = hour.Of(last.Add(-sc.delay))
	}
	if s.released {
		finalEnd = hour.Of(sc.sub.Deactivated).Add(hour.Length)
	}
	for at, amount := range sc.wantAmounts(s.released, finalEnd) {
		if row, ok := s.rows[at]; !ok || !row.Finalized || fmt.Sprint(row.Amount) != amount {
			t.Fatalf("seed %d, case %d %+v: %v is %+v at the end, should be %s", *seed, n, sc.sub, at, row, amount)
		}
	}
	for at, row := range s.rows {
		if !row.Finalized && s.released {
			t.Fatalf("seed %d, case %d %+v: %v was left open by a release", *seed, n, sc.sub, at)
		}
	}
}
