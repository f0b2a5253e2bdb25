// Package settlement turns what was recorded about a month into the lines that it bills.
// Closing, verifying, re-rating, what-if, forecasts, budgets and the bill of an open month
// all call [Settle], so they agree.
package settlement

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/idle"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// A Line is an exact amount that one Subscription is billed.
type Line struct {
	Kind         statement.Kind
	UID          string
	VersionID    int64
	Period       string     // The month concerned.
	Meter        meter.Name // Empty for a credit or correction.
	AdjustmentID string     // Empty for charges, and for lines that are not booked yet.
	Currency     string
	Amount       money.Micros
}

// Unbooked reports whether Settle has computed the line, so that only a close or a
// re-rating stores it.
func (l Line) Unbooked() bool { return l.Kind != statement.Charge && l.AdjustmentID == "" }

// steps is the order of a settlement. A step sees the lines of those before it.
var steps = []statement.Kind{statement.Charge, statement.Correction, statement.Rerate, statement.Idle, statement.Credit}

// A Result is the outcome of Settle.
type Result struct {
	Lines []Line
	Idle  []IdleTotals // One per month.
}

// IdleTotals describe the division of one month's idle cost.
type IdleTotals struct {
	Period  bill.Period
	Pools   []idle.Pool
	Missing []time.Time // See [idle.Division.Missing].
}

// Shared reports whether any Subscription shares the month's idle cost.
func (t IdleTotals) Shared() bool { return len(t.Pools)+len(t.Missing) > 0 }

// Settle returns the recorded charges and adjustments together with what the months still
// owe: their idle shares, minus those that are booked. A month that was closed is thus
// settled again by passing it again. The errors are [money.ErrOverflow] and those of the
// months' Charges.
func Settle(recorded []Line, months ...Month) (Result, error) {
	r := Result{Lines: slices.Clone(recorded)}
	for _, m := range months {
		lines, totals, err := m.shareIdle()
		if err != nil {
			return Result{}, fmt.Errorf("cannot divide the idle cost of %s: %w", m.Period, err)
		}
		r.Lines, r.Idle = append(r.Lines, lines...), append(r.Idle, totals)
	}
	slices.SortStableFunc(r.Lines, func(a, b Line) int { return cmp.Compare(slices.Index(steps, a.Kind), slices.Index(steps, b.Kind)) })
	return r, nil
}

// Difference returns the non-zero sums of after minus before, as unbooked lines ordered by
// month, Subscription uid, kind, meter and currency. The only error is [money.ErrOverflow].
func Difference(after, before []Line) ([]Line, error) {
	all := slices.Concat(after, before)
	for i := range before {
		all[len(after)+i].Amount *= -1
	}
	compare := func(a, b Line) int {
		return cmp.Or(cmp.Compare(a.Period, b.Period), cmp.Compare(a.UID, b.UID), cmp.Compare(a.Kind, b.Kind),
			cmp.Compare(a.Meter, b.Meter), cmp.Compare(a.Currency, b.Currency))
	}
	slices.SortFunc(all, compare)
	var sums []Line
	for _, l := range all {
		if len(sums) == 0 || compare(sums[len(sums)-1], l) != 0 {
			l.AdjustmentID = ""
			sums = append(sums, l)
			continue
		}
		sum := &sums[len(sums)-1]
		sum.VersionID = max(sum.VersionID, l.VersionID)
		var err error
		if sum.Amount, err = money.Sum(sum.Amount, l.Amount); err != nil {
			return nil, err
		}
	}
	return slices.DeleteFunc(sums, func(l Line) bool { return l.Amount == 0 }), nil
}
