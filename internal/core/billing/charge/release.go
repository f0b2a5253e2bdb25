package charge

import (
	"fmt"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// A ReleaseInput is the state that decides whether a deleted Subscription can be
// released, that is, have its finalizer removed.
type ReleaseInput struct {
	Run          Run
	ActivePeriod tick.ActivePeriod // ActivatedAt is zero if it was never activated.

	// Bill is nil if the terms could not be read or the Subscription was never
	// activated.
	Bill *Bill

	// Failure is the error recorded for the Subscription in this run, if any.
	Failure string
}

func (in ReleaseInput) activated() bool { return !in.ActivePeriod.ActivatedAt.IsZero() }

// A Gate names a check that a deleted Subscription must pass to be released.
type Gate string

// Gate names, as the collector reports them.
const (
	GateDeactivated Gate = "deactivated"
	GateMinPeriods  Gate = "minPeriods"
	GateFinalized   Gate = "settled"
	GateError       Gate = "error"
)

// A Blocker describes the gate that blocks a release. The zero value allows it.
type Blocker struct {
	Gate   Gate
	Reason string // Log message.
}

// ReleaseGates must all pass in the same run for a Subscription to be released. A
// blocked release is not an error; the next run checks again.
var ReleaseGates = Chain{deactivated, minPeriodsPassed, chargesFinalized, noFailure}

// A Chain is an ordered list of gates.
type Chain []func(ReleaseInput) Blocker

// Check returns the first blocker, or the zero value if all gates pass.
func (c Chain) Check(in ReleaseInput) Blocker {
	for _, gate := range c {
		if h := gate(in); h != (Blocker{}) {
			return h
		}
	}
	return Blocker{}
}

// deactivated blocks until the deactivation time is known.
func deactivated(in ReleaseInput) Blocker {
	if in.ActivePeriod.Ended() {
		return Blocker{}
	}
	return Blocker{GateDeactivated, "Not deactivated yet, keeping finalizer"}
}

// minPeriodsPassed blocks until the Offering's minimum number of fee periods
// (ticks) has passed. It counts up to the run's hour, so retries get the same
// result. Ticks after the deactivation count too, or a Subscription deleted early
// would never reach the minimum.
func minPeriodsPassed(in ReleaseInput) Blocker {
	if !in.activated() || in.Bill == nil || in.Bill.fee == nil || in.Bill.fee.MinPeriodsPassed(in.Run.Hour) {
		return Blocker{}
	}
	return Blocker{GateMinPeriods, "MinPeriods not yet satisfied, keeping finalizer"}
}

// chargesFinalized blocks until the hour of the deactivation is final.
func chargesFinalized(in ReleaseInput) Blocker {
	if !in.activated() {
		return Blocker{}
	}
	if in.Bill != nil && in.Bill.Final(in.Run, hour.Of(in.ActivePeriod.DeactivatedAt)) {
		return Blocker{}
	}
	return Blocker{GateFinalized, "Charges not finalized through deactivation hour, keeping finalizer"}
}

// noFailure blocks after any error, because the last hours may not have been
// charged. The next run retries.
func noFailure(in ReleaseInput) Blocker {
	if in.Failure == "" {
		return Blocker{}
	}
	return Blocker{GateError, in.Failure}
}

// CloseOut returns the final fee rows to write before a release, since no later
// run will see the Subscription. Its usage is already final, so the remaining fee
// is known. The rows cover the past hours that the run could not finalize and the
// last tick, which may end in the future.
func (b Bill) CloseOut(run Run, feeCurrency string) ([]Row, error) {
	end, ended := b.end()
	if !ended || b.fee == nil {
		return nil, nil
	}

	var rows []Row
	first, last := b.finalEnd(run), hourAtOrAfter(end).Add(-hour.Length)
	if ending := hour.Of(b.active.DeactivatedAt); first.Before(ending) {
		first = ending
	}
	for h := first; h.Before(run.Hour) && !h.After(last); h = h.Add(hour.Length) {
		row, err := b.finalFee(h, feeCurrency)
		if err != nil {
			return nil, err
		}
		rows = append(rows, row)
	}
	if last.Before(run.Hour) {
		return rows, nil
	}

	row, err := b.finalFee(last, feeCurrency)
	if err != nil {
		return nil, err
	}
	if row.Amount == 0 {
		return rows, nil
	}
	row.Details.CloseOut = true
	return append(rows, row), nil
}

func (b Bill) finalFee(window time.Time, currency string) (Row, error) {
	row, err := b.feeRow(window, window.Add(hour.Length), currency)
	if err != nil {
		return Row{}, fmt.Errorf("cannot close out %s of hour %s: %w", meter.Subscription, window.Format(time.RFC3339), err)
	}
	row.Finalized = true
	return row, nil
}
