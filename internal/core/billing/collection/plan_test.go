package collection

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// limits are the collector's defaults.
var limits = Limits{LookbackHours: 5, BackfillHours: 72, ConfirmAfter: 3 * time.Hour}

// TestPlan checks which hours a run fetches, given the fetch history (ledger).
// Hours are numbered. The run is scheduled for (pinned to) hour 100, so it always
// checks hours 95 to 100 and backfills missing ones from hour 28.
func TestPlan(t *testing.T) {
	pinned := at(100)

	cases := map[string]struct {
		reason string
		limits Limits
		ledger Ledger
		want   Plan
	}{
		"FirstRun": {
			reason: "The first run fetches the lookback window and does not backfill.",
			limits: limits,
			want:   Plan{Window: span(95, 100)},
		},
		"HourlyRun": {
			reason: "Finalized hours are skipped and provisional ones are fetched.",
			limits: limits,
			ledger: ledger(final(90, 98), open(99), open(100)),
			want:   Plan{Window: span(99, 100)},
		},
		"Rerun": {
			reason: "A repeated run fetches the hour in progress again.",
			limits: limits,
			ledger: ledger(final(90, 99), open(100)),
			want:   Plan{Window: span(100, 100)},
		},
		"RerunOfAnHourFinalizedSince": {
			reason: "A late retry skips its hour if a later run finalized it.",
			limits: limits,
			ledger: ledger(final(90, 100), open(101)),
			want:   Plan{},
		},
		"FailedHourInTheMiddle": {
			reason: "An hour that could not be fetched is fetched again.",
			limits: limits,
			ledger: ledger(final(90, 96), failed(97), final(98, 98), open(99)),
			want:   Plan{Window: append(span(97, 97), span(99, 100)...)},
		},
		"EmptyHourInTheWindow": {
			reason: "Empty hours in the lookback window are fetched again.",
			limits: limits,
			ledger: ledger(final(90, 95), empty(96, 97), final(98, 99)),
			want:   Plan{Window: append(span(96, 97), span(100, 100)...)},
		},
		"Daily": {
			reason: "A daily run backfills the last run's hour in progress and the 18 hours after it.",
			limits: limits,
			ledger: ledger(final(71, 75), open(76)),
			want:   Plan{CatchUp: span(76, 94), Window: span(95, 100)},
		},
		"Outage": {
			reason: "After a 40-day outage, the plan stops at the backfill limit.",
			limits: limits,
			ledger: Ledger{First: at(-900), LastCollected: at(-860)},
			want:   Plan{CatchUp: span(28, 94), Window: span(95, 100)},
		},
		"GapBeforeManualRun": {
			reason: "Missing hours before the last collected one are backfilled.",
			limits: limits,
			ledger: ledger(final(88, 88), final(91, 99)),
			want:   Plan{CatchUp: span(89, 90), Window: span(100, 100)},
		},
		"MixedStates": {
			reason: "Provisional, unconfirmed and failed hours are backfilled; final and confirmed ones are not.",
			limits: limits,
			ledger: ledger(final(85, 86), open(87), unconfirmed(88), failed(89), empty(90, 91), final(92, 99)),
			want:   Plan{CatchUp: span(87, 89), Window: span(100, 100)},
		},
		"NoBackfill": {
			reason: "Without backfill, only the lookback window is fetched.",
			limits: Limits{LookbackHours: 5},
			ledger: ledger(final(71, 75), open(76)),
			want:   Plan{Window: span(95, 100)},
		},
		"NoLookback": {
			reason: "Without lookback, only the pinned hour is fetched.",
			limits: Limits{},
			want:   Plan{Window: span(100, 100)},
		},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := tc.limits.Plan(pinned, tc.ledger)
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s\nPlan(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func TestFinalizes(t *testing.T) {
	settling := Limits{LookbackHours: 5, SettleDelay: 10 * time.Minute}

	cases := map[string]struct {
		reason string
		limits Limits
		hour   int
		now    time.Time
		want   bool
	}{
		"JustClosed": {
			reason: "Without a delay, an hour is final as soon as it closes.",
			limits: limits, hour: 99, now: at(100).Add(2 * time.Second), want: true,
		},
		"InProgress": {
			reason: "The pinned hour is never final, even when the run is late.",
			limits: limits, hour: 100, now: at(103), want: false,
		},
		"NotClosedByTheClock": {
			reason: "A run pinned ahead of the clock does not finalize the current hour.",
			limits: limits, hour: 99, now: at(100).Add(-time.Second), want: false,
		},
		"WithinDelay": {
			reason: "The hour is provisional one second before the delay expires.",
			limits: settling, hour: 99, now: at(100).Add(10*time.Minute - time.Second), want: false,
		},
		"AfterDelay": {
			reason: "The hour is final when the delay expires.",
			limits: settling, hour: 99, now: at(100).Add(10 * time.Minute), want: true,
		},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := tc.limits.Finalizes(at(tc.hour), at(100), tc.now)
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s\nFinalizes(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}

	got := settling.HoursInSettleDelay(at(100), at(100).Add(time.Minute))
	if diff := cmp.Diff(span(99, 99), got); diff != "" {
		t.Errorf("HoursInSettleDelay(...): -want, +got:\n%s", diff)
	}
}

func TestNextState(t *testing.T) {
	cases := map[string]struct {
		reason string
		before Entry
		result FetchResult
		want   State
	}{
		"Measured": {
			reason: "A closed hour with rows is final.",
			before: Entry{Hour: at(99)}, result: FetchResult{Items: 3, StartedAt: at(100)}, want: Final,
		},
		"InProgress": {
			reason: "The hour in progress is open.",
			before: Entry{Hour: at(100)}, result: FetchResult{Items: 3, StartedAt: at(100)}, want: Open,
		},
		"InProgressAndEmpty": {
			reason: "An empty hour in progress stays open.",
			before: Entry{Hour: at(100)}, result: FetchResult{StartedAt: at(100)}, want: Open,
		},
		"EmptyTooSoon": {
			reason: "An outage looks like an idle cluster, so an empty hour stays open for three hours.",
			before: Entry{Hour: at(97)}, result: FetchResult{StartedAt: at(101).Add(-time.Second)}, want: Open,
		},
		"EmptyLongEnough": {
			reason: "A fetch that began three hours after the end of the hour confirms it.",
			before: Entry{Hour: at(96), State: Open}, result: FetchResult{StartedAt: at(100)}, want: Empty,
		},
		"EmptyButMeasuredBefore": {
			reason: "The stored rows cover part of the hour, so it waits for a complete response.",
			before: Entry{Hour: at(99), State: Open, HasOpen: true}, result: FetchResult{StartedAt: at(100)}, want: Open,
		},
		"Failed": {
			reason: "Rows stored earlier stay, and the hour is fetched again.",
			before: Entry{Hour: at(99), State: Open, HasOpen: true}, result: FetchResult{Failed: true, StartedAt: at(100)}, want: Failed,
		},
		"FailedAfterConfirmation": {
			reason: "An OpenCost outage does not reopen a confirmed hour.",
			before: Entry{Hour: at(96), State: Empty}, result: FetchResult{Failed: true, StartedAt: at(100)}, want: Empty,
		},
		"DataAfterConfirmation": {
			reason: "Late data is still stored.",
			before: Entry{Hour: at(96), State: Empty}, result: FetchResult{Items: 1, StartedAt: at(100)}, want: Final,
		},
		"EmptyAgainByAnEarlierClock": {
			reason: "An earlier clock does not revert a confirmation.",
			before: Entry{Hour: at(96), State: Empty}, result: FetchResult{StartedAt: at(97)}, want: Empty,
		},
		"SuccessAfterFailure": {
			reason: "A successful retry finalizes a failed hour.",
			before: Entry{Hour: at(98), State: Failed}, result: FetchResult{Items: 1, StartedAt: at(100)}, want: Final,
		},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := limits.NextState(tc.before, tc.result, at(100), at(100))
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s\nNextState(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// at returns the time n hours after a fixed start.
func at(n int) time.Time {
	return time.Date(2026, 4, 1, 0, 0, 0, 0, time.UTC).Add(time.Duration(n) * time.Hour)
}

// span returns the hours in [from, to].
func span(from, to int) []time.Time {
	var hours []time.Time
	for n := from; n <= to; n++ {
		hours = append(hours, at(n))
	}
	return hours
}

func final(from, to int) []Entry {
	entries := make([]Entry, 0, to-from+1)
	for _, h := range span(from, to) {
		entries = append(entries, Entry{Hour: h, State: Final, HasFinal: true})
	}
	return entries
}

func empty(from, to int) []Entry {
	entries := make([]Entry, 0, to-from+1)
	for _, h := range span(from, to) {
		entries = append(entries, Entry{Hour: h, State: Empty})
	}
	return entries
}

func open(n int) []Entry        { return []Entry{{Hour: at(n), State: Open, HasOpen: true}} }
func unconfirmed(n int) []Entry { return []Entry{{Hour: at(n), State: Open}} }
func failed(n int) []Entry      { return []Entry{{Hour: at(n), State: Failed}} }

// ledger builds a Ledger from sorted entries.
func ledger(parts ...[]Entry) Ledger {
	var l Ledger
	for _, entries := range parts {
		for _, e := range entries {
			if l.First.IsZero() {
				l.First = e.Hour
			}
			if e.State != Failed {
				l.LastCollected = e.Hour
			}
			l.Entries = append(l.Entries, e)
		}
	}
	return l
}
