package charge

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// TestReleaseGates checks which condition (gate), if any, keeps the finalizer on a
// deleted Subscription. Removing it is the release. A tick is one fee period.
func TestReleaseGates(t *testing.T) {
	minimum := Terms{Fee: feeWithMinimum(tick.ActivatedAt, "1h", 40000000, 24)}
	input := func(terms Terms, metered bool, active tick.ActivePeriod, r Run) FinalizerInput {
		bill := NewCalculator(terms, active, metered)
		return FinalizerInput{Run: r, ActivePeriod: active, Calculator: &bill}
	}
	failed := input(hourly, false, between("2026-04-01T09:00:00Z", "2026-04-01T13:42:07Z"), run("2026-04-01T14:00:00Z"))
	failed.Failure = "cannot store"
	noTerms := FinalizerInput{Run: run("2026-04-01T14:00:00Z"), ActivePeriod: between("2026-04-01T09:00:00Z", "2026-04-01T13:42:07Z"), Failure: "cannot read offering"}
	neverActivated := FinalizerInput{Run: run("2026-04-01T13:00:00Z"), ActivePeriod: tick.ActivePeriod{DeactivatedAt: at("2026-04-01T13:42:07Z")}}
	neverActivatedAndFailed := neverActivated
	neverActivatedAndFailed.Failure = "cannot write"

	cases := map[string]struct {
		reason string
		input  FinalizerInput
		want   Gate
	}{
		"Finalized": {
			reason: "The deactivation hour has closed.",
			input:  input(hourly, false, between("2026-04-01T09:00:00Z", "2026-04-01T13:42:07Z"), run("2026-04-01T14:00:00Z")),
		},
		"InProgress": {
			reason: "The deactivation hour is still in progress.",
			input:  input(hourly, false, between("2026-04-01T09:00:00Z", "2026-04-01T13:42:07Z"), run("2026-04-01T13:00:00Z")),
			want:   GateFinalized,
		},
		"MeteredOpen": {
			reason: "The deactivation hour has closed, but its allocations are provisional.",
			input:  input(both, true, between("2026-04-01T09:00:00Z", "2026-04-01T13:42:07Z"), runWithBoundary("2026-04-01T14:00:00Z", "2026-04-01T13:00:00Z")),
			want:   GateFinalized,
		},
		"MeteredFinalized": {
			reason: "The allocations of the deactivation hour are final.",
			input:  input(both, true, between("2026-04-01T09:00:00Z", "2026-04-01T13:42:07Z"), runWithBoundary("2026-04-01T15:00:00Z", "2026-04-01T14:00:00Z")),
		},
		"NotDeactivated": {
			reason: "The deactivation time is unknown.",
			input:  input(hourly, false, since("2026-04-01T09:00:00Z"), run("2026-04-01T14:00:00Z")),
			want:   GateDeactivated,
		},
		"MinPeriodsOpen": {
			reason: "Only 23 of 24 ticks have passed at 09:00.",
			input:  input(minimum, false, between("2026-03-05T09:15:00Z", "2026-03-05T10:00:00Z"), run("2026-03-06T09:00:00Z")),
			want:   GateMinPeriods,
		},
		"MinPeriodsPassed": {
			reason: "Ticks after the deactivation count towards minPeriods.",
			input:  input(minimum, false, between("2026-03-05T09:15:00Z", "2026-03-05T10:00:00Z"), run("2026-03-06T10:00:00Z")),
		},
		"Failed": {
			reason: "An error in this run blocks the release.",
			input:  failed,
			want:   GateError,
		},
		"WithoutTerms": {
			reason: "Charges cannot be finalized without the terms.",
			input:  noTerms,
			want:   GateFinalized,
		},
		"NeverActivated": {
			reason: "A Subscription that was never activated has no charges to finalize.",
			input:  neverActivated,
		},
		"NeverActivatedAndFailed": {
			reason: "An error also blocks a Subscription that was never activated.",
			input:  neverActivatedAndFailed,
			want:   GateError,
		},
		"NeverActivatedOrDeactivated": {
			reason: "A deactivation time is required even without an activation.",
			input:  FinalizerInput{Run: run("2026-04-01T13:00:00Z")},
			want:   GateDeactivated,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := FinalizerGates.Check(tc.input); got.Gate != tc.want || (got.Reason == "") != (tc.want == "") {
				t.Errorf("%s\nCheck(...): want gate %q with a reason, got %+v", tc.reason, tc.want, got)
			}
		})
	}
}

// TestCloseOut checks the fee rows that are written just before a release. The fee
// is 500.00 a month. The first (opening) tick runs from 10 March: 1,900,800 of a
// nominal month's 2,629,800 seconds, or 361.396303. The snap is the end of the
// last (closing) tick, and the pinned hour is the hour of the run.
func TestCloseOut(t *testing.T) {
	price := money.Micros(500000000)
	row := func(window string, amount money.Micros, ticks string, details Details) Row {
		return Row{
			Window: at(window), Source: meter.Subscription, Amount: amount, Quantity: rat(ticks),
			UnitPrice: &price, Currency: "EUR", Finalized: true, Details: details,
		}
	}
	meteredMonthly := Terms{Fee: monthly.Fee, Meters: usage.Meters}

	cases := map[string]struct {
		reason string
		bill   Calculator
		run    Run
		want   []Row
	}{
		"Monthly": {
			reason: "A future closing tick is written before the release.",
			bill:   NewCalculator(monthly, between("2026-03-10T00:00:00Z", "2026-04-15T13:42:07Z"), false), run: run("2026-04-15T14:00:00Z"),
			want: []Row{row("2026-04-30T23:00:00Z", price, "1", Details{CloseOut: true})},
		},
		"OpeningIsClosing": {
			reason: "A closing tick that is also the opening tick is prorated.",
			bill:   NewCalculator(monthly, between("2026-03-10T00:00:00Z", "2026-03-10T00:10:00Z"), false), run: run("2026-03-10T01:00:00Z"),
			want: []Row{row("2026-03-31T23:00:00Z", 361396303, "1", Details{ProratedSeconds: 1900800, CloseOut: true})},
		},
		"SnapInThePinnedHour": {
			reason: "A closing tick in the hour in progress is written in advance.",
			bill:   NewCalculator(monthly, between("2026-03-10T00:00:00Z", "2026-03-31T22:10:00Z"), false), run: run("2026-03-31T23:00:00Z"),
			want: []Row{row("2026-03-31T23:00:00Z", 361396303, "1", Details{ProratedSeconds: 1900800, CloseOut: true})},
		},
		"SnapAtThePinnedHour": {
			reason: "A closing tick in a final hour is already written.",
			bill:   NewCalculator(monthly, between("2026-03-10T00:00:00Z", "2026-03-31T23:10:00Z"), false), run: run("2026-04-01T00:00:00Z"),
		},
		"BlockedByMinPeriods": {
			reason: "No rows remain if the release is long after the closing tick.",
			bill:   NewCalculator(monthly, between("2026-03-10T00:00:00Z", "2026-03-31T23:10:00Z"), false), run: run("2026-06-01T00:00:00Z"),
		},
		"MeteredAheadOfTheBoundary": {
			reason: "Hours after the deactivation do not wait for allocations.",
			bill:   NewCalculator(meteredMonthly, between("2026-03-10T00:00:00Z", "2026-04-30T20:10:00Z"), true), run: runWithBoundary("2026-04-30T23:00:00Z", "2026-04-30T21:00:00Z"),
			want: []Row{
				row("2026-04-30T21:00:00Z", 0, "0", Details{}),
				row("2026-04-30T22:00:00Z", 0, "0", Details{}),
				row("2026-04-30T23:00:00Z", price, "1", Details{CloseOut: true}),
			},
		},
		"MeteredSnapBehindThePinnedHour": {
			reason: "A provisional closing tick is finalized.",
			bill:   NewCalculator(meteredMonthly, between("2026-03-10T00:00:00Z", "2026-04-30T22:10:00Z"), true), run: runWithBoundary("2026-05-01T02:00:00Z", "2026-04-30T23:00:00Z"),
			want: []Row{row("2026-04-30T23:00:00Z", price, "1", Details{})},
		},
		"UsageOnly": {
			reason: "Usage is never written in advance.",
			bill:   NewCalculator(usage, between("2026-04-01T09:20:00Z", "2026-04-01T10:30:00Z"), true), run: run("2026-04-01T11:00:00Z"),
		},
		"Active": {
			reason: "An active Subscription has no close-out rows.",
			bill:   NewCalculator(monthly, since("2026-03-10T00:00:00Z"), false), run: run("2026-04-01T11:00:00Z"),
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got, err := tc.bill.CloseOut(tc.run, "EUR")
			if err != nil {
				t.Fatalf("%s\nCloseOut: %v", tc.reason, err)
			}
			if diff := cmp.Diff(tc.want, got, compareRats); diff != "" {
				t.Errorf("%s\nCloseOut(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}
