package charge

import (
	"fmt"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// A FinalizerInput is the state that decides whether the finalizer of a deleted
// Subscription can be removed.
type FinalizerInput struct {
	Run          Run
	ActivePeriod tick.ActivePeriod // ActivatedAt is zero if it was never activated.

	// Calculator is nil if the terms could not be read or the Subscription was never
	// activated.
	Calculator *Calculator

	// Failure is the error recorded for the Subscription in this run, if any.
	Failure string
}

func (in FinalizerInput) activated() bool { return !in.ActivePeriod.ActivatedAt.IsZero() }

// A Gate names a check that a deleted Subscription must pass to lose its finalizer.
type Gate string

// Gate names, as the collector reports them.
const (
	GateDeactivated Gate = "deactivated"
	GateMinPeriods  Gate = "minPeriods"
	GateFinalized   Gate = "settled"
	GateError       Gate = "error"
)

// A Blocker describes the gate that keeps the finalizer. The zero value keeps nothing.
type Blocker struct {
	Gate   Gate
	Reason string // Log message.
}

// FinalizerGates must all pass in the same run for the finalizer to be removed. A
// blocker is not an error; the next run checks again.
var FinalizerGates = Chain{deactivated, minPeriodsPassed, chargesFinalized, noFailure}

// A Chain is an ordered list of gates.
type Chain []func(FinalizerInput) Blocker

// Check returns the first blocker, or the zero value if all gates pass.
func (c Chain) Check(in FinalizerInput) Blocker {
	for _, gate := range c {
		if h := gate(in); h != (Blocker{}) {
			return h
		}
	}
	return Blocker{}
}

// deactivated blocks until the deactivation time is known.
func deactivated(in FinalizerInput) Blocker {
	if in.ActivePeriod.Ended() {
		return Blocker{}
	}
	return Blocker{GateDeactivated, "Not deactivated yet, keeping finalizer"}
}

// minPeriodsPassed blocks until the Offering's minimum number of fee periods
// (ticks) has passed. It counts up to the run's hour, so retries get the same
// result. Ticks after the deactivation count too, or a Subscription deleted early
// would never reach the minimum.
func minPeriodsPassed(in FinalizerInput) Blocker {
	if !in.activated() || in.Calculator == nil || in.Calculator.fee == nil || in.Calculator.fee.MinPeriodsPassed(in.Run.Hour) {
		return Blocker{}
	}
	return Blocker{GateMinPeriods, "MinPeriods not yet satisfied, keeping finalizer"}
}

// chargesFinalized blocks until the hour of the deactivation is final.
func chargesFinalized(in FinalizerInput) Blocker {
	if !in.activated() {
		return Blocker{}
	}
	if in.Calculator != nil && in.Calculator.Final(in.Run, hour.Of(in.ActivePeriod.DeactivatedAt)) {
		return Blocker{}
	}
	return Blocker{GateFinalized, "Charges not finalized through deactivation hour, keeping finalizer"}
}

// noFailure blocks after any error, because the last hours may not have been
// charged. The next run retries.
func noFailure(in FinalizerInput) Blocker {
	if in.Failure == "" {
		return Blocker{}
	}
	return Blocker{GateError, in.Failure}
}

// CloseOut returns the final fee rows to write before the finalizer is removed, since no
// later run will see the Subscription. Its usage is already final, so the remaining fee
// is known. The rows cover the past hours that the run could not finalize and the
// last tick, which may end in the future.
func (c Calculator) CloseOut(run Run, feeCurrency string) ([]Row, error) {
	end, ended := c.end()
	if !ended || c.fee == nil {
		return nil, nil
	}

	var rows []Row
	first := c.finalEnd(run)
	last := hourAtOrAfter(end).Add(-hour.Length)
	if ending := hour.Of(c.active.DeactivatedAt); first.Before(ending) {
		first = ending
	}
	for h := first; h.Before(run.Hour) && !h.After(last); h = h.Add(hour.Length) {
		row, err := c.finalFee(h, feeCurrency)
		if err != nil {
			return nil, err
		}
		rows = append(rows, row)
	}
	if last.Before(run.Hour) {
		return rows, nil
	}

	row, err := c.finalFee(last, feeCurrency)
	if err != nil {
		return nil, err
	}
	if row.Amount == 0 {
		return rows, nil
	}
	row.Details.CloseOut = true
	return append(rows, row), nil
}

func (c Calculator) finalFee(window time.Time, currency string) (Row, error) {
	row, err := c.feeRow(window, window.Add(hour.Length), currency)
	if err != nil {
		return Row{}, fmt.Errorf("cannot close out %s of hour %s: %w", meter.Subscription, window.Format(time.RFC3339), err)
	}
	row.Finalized = true
	return row, nil
}
