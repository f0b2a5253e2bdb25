package collection

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// TestBoundary checks the time before which usage is final for billing, given the
// fetch history (ledger). Hours are numbered: the run is at hour 100, so the
// 72-hour backfill limit reaches back to hour 28.
func TestBoundary(t *testing.T) {
	cases := map[string]struct {
		reason string
		input  BoundaryInput
		want   Boundary
	}{
		"NoCostJob": {
			reason: "Without a CostJob or provisional rows, every hour is final.",
			input:  BoundaryInput{},
			want:   Unbounded(),
		},
		"CostJobDeleted": {
			reason: "Without a CostJob, the boundary is the earliest provisional hour.",
			input:  BoundaryInput{Measured: true, EarliestOpen: at(90), Ledger: ledger(final(80, 89), open(90), failed(91))},
			want:   Below(at(90)),
		},
		"NothingMeasuredYet": {
			reason: "No hour is final before the first allocation row exists.",
			input:  BoundaryInput{Collecting: true},
			want:   Boundary{},
		},
		"AllHoursEmpty": {
			reason: "A cluster with only empty hours probably has a broken collector.",
			input:  BoundaryInput{Collecting: true, Ledger: ledger(empty(80, 99))},
			want:   Boundary{},
		},
		"Hourly": {
			reason: "The hour in progress has provisional rows.",
			input:  BoundaryInput{Collecting: true, Measured: true, EarliestOpen: at(100), Ledger: ledger(final(80, 99), open(100))},
			want:   Below(at(100)),
		},
		"CollectorStopped": {
			reason: "The boundary stops after the last collected hour.",
			input:  BoundaryInput{Collecting: true, Measured: true, Ledger: ledger(final(80, 90))},
			want:   Below(at(91)),
		},
		"FailedHour": {
			reason: "A failed hour blocks the boundary, so a later fetch can still be charged.",
			input:  BoundaryInput{Collecting: true, Measured: true, EarliestOpen: at(100), Ledger: ledger(final(80, 89), failed(90), final(91, 99), open(100))},
			want:   Below(at(90)),
		},
		"UnconfirmedHour": {
			reason: "An unconfirmed empty hour blocks the boundary.",
			input:  BoundaryInput{Collecting: true, Measured: true, EarliestOpen: at(100), Ledger: ledger(final(80, 96), unconfirmed(97), final(98, 99), open(100))},
			want:   Below(at(97)),
		},
		"ConfirmedHour": {
			reason: "A confirmed empty hour counts as zero usage.",
			input:  BoundaryInput{Collecting: true, Measured: true, EarliestOpen: at(100), Ledger: ledger(final(80, 94), empty(95, 96), final(97, 99), open(100))},
			want:   Below(at(100)),
		},
		"Gap": {
			reason: "Hours that were never fetched block the boundary.",
			input:  BoundaryInput{Collecting: true, Measured: true, EarliestOpen: at(100), Ledger: ledger(final(80, 89), final(92, 99), open(100))},
			want:   Below(at(90)),
		},
		"FailedHourBeyondBackfill": {
			reason: "An hour beyond the backfill limit does not block the boundary.",
			input:  BoundaryInput{Collecting: true, Measured: true, EarliestOpen: at(100), Ledger: ledger(failed(27), final(28, 99), open(100))},
			want:   Below(at(100)),
		},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := limits.Boundary(at(100), tc.input)
			if diff := cmp.Diff(tc.want, got, cmp.AllowUnexported(Boundary{})); diff != "" {
				t.Errorf("%s\nBoundary(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func TestBoundaryIsFinal(t *testing.T) {
	type want struct {
		final bool
		end   time.Time
	}

	cases := map[string]struct {
		reason   string
		boundary Boundary
		want     want
	}{
		"Zero":      {reason: "No hour is final.", boundary: Boundary{}, want: want{end: time.Time{}}},
		"Unbounded": {reason: "Every hour is final.", boundary: Unbounded(), want: want{final: true, end: at(10)}},
		"After":     {reason: "An hour before the boundary is final.", boundary: Below(at(11)), want: want{final: true, end: at(10)}},
		"On":        {reason: "The hour at the boundary is not final.", boundary: Below(at(10)), want: want{end: at(10)}},
		"Before":    {reason: "An hour after the boundary is not final.", boundary: Below(at(9)), want: want{end: at(9)}},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := want{final: tc.boundary.IsFinal(at(10)), end: tc.boundary.Cap(at(10))}
			if diff := cmp.Diff(tc.want, got, cmp.AllowUnexported(want{})); diff != "" {
				t.Errorf("%s\n-want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestBoundaryNeverPassesAPlannedHour checks on random ledgers that Plan never
// backfills an hour that Boundary treats as final.
func TestBoundaryNeverPassesAPlannedHour(t *testing.T) {
	random := rand.New(rand.NewPCG(2026, 4))

	for range 20_000 {
		known := ledger(randomEntries(random))
		in := BoundaryInput{Collecting: true, Ledger: known}
		for _, e := range known.Entries {
			in.Measured = in.Measured || e.stored()
			if e.HasOpen && in.EarliestOpen.IsZero() {
				in.EarliestOpen = e.Hour
			}
		}

		boundary := limits.Boundary(at(100), in)
		for _, h := range limits.Plan(at(100), known).CatchUp {
			if boundary.IsFinal(h) {
				t.Fatalf("hour %s is final but planned for backfill: ledger %+v", h, known)
			}
		}
	}
}

// randomEntries returns entries in random states, with gaps.
func randomEntries(random *rand.Rand) []Entry {
	var entries []Entry
	for n := random.IntN(95); n <= 100; n += 1 + random.IntN(2)*random.IntN(8) {
		kinds := [][]Entry{final(n, n), empty(n, n), open(n), unconfirmed(n), failed(n)}
		entries = append(entries, kinds[random.IntN(len(kinds))]...)
	}
	return entries
}
