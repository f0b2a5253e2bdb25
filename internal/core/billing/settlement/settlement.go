// Package settlement turns what was recorded about a month into the lines that it bills.
// Closing, verifying, re-rating, what-if, forecasts, budgets and the bill of an open month
// all call [Settle], so they agree.
package settlement

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/idle"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// A Line is an exact amount that a Subscription or an account is billed.
type Line struct {
	Kind         statement.Kind
	UID          string // Empty for a shortfall or a prepaid credit.
	VersionID    int64
	Period       bill.Month // The month concerned.
	Meter        meter.Name // Empty for a credit or correction.
	AdjustmentID string     // Empty for charges, and for lines that are not booked yet.
	Currency     string
	Amount       money.Micros

	// Quantity is that of a charge, or what a re-rating adds to it. Only monthly terms need it.
	Quantity decimal.Decimal

	// AccountUID is set in the lines that follow from a BillingAccount, and TermID names the
	// discount or credit. Access to a namespace does not show these lines.
	AccountUID, TermID string
}

// Unbooked reports whether Settle has computed the line, so that only a close or a
// re-rating stores it.
func (l Line) Unbooked() bool { return l.Kind != statement.Charge && l.AdjustmentID == "" }

// Entry returns the line as an entry of a bill, at the start of its month.
func (l Line) Entry(v *bill.Version) bill.Entry {
	e := bill.Entry{
		Version: v, Meter: string(l.Meter), Time: l.Period.Start(), Concerns: l.Period, Currency: l.Currency,
		Amount: bill.Micros(l.Amount), AccountUID: l.AccountUID, TermID: l.TermID,
	}
	if l.Kind.Contractual() {
		e.Kind = string(l.Kind)
	}
	return e
}

// A Result is the outcome of Settle.
type Result struct {
	Lines []Line
	Idle  []IdleTotals // One per month.

	Contracts []ContractResult // One per month that has a Contract.
}

// IdleTotals describe the division of one month's idle cost.
type IdleTotals struct {
	Period  bill.Month
	Pools   []idle.Pool
	Missing []time.Time // See [idle.Division.Missing].
}

// Shared reports whether any Subscription shares the month's idle cost.
func (t IdleTotals) Shared() bool { return len(t.Pools)+len(t.Missing) > 0 }

// Settle returns the recorded charges and adjustments together with what the months still
// owe: monthly terms, idle shares, discounts, shortfalls and prepaid credits, minus those that
// are booked. A month that was closed is thus settled again by passing it again. The months
// draw on credits in the order given. The errors are [money.ErrOverflow] and those of the
// months' Charges.
func Settle(recorded []Line, months ...Month) (Result, error) {
	r := Result{Lines: slices.Clone(recorded)}
	drawn := map[contract.CreditKey]money.Micros{}
	for _, m := range months {
		lines, totals, err := m.shareIdle()
		if err != nil {
			return Result{}, fmt.Errorf("cannot divide the idle cost of %s: %w", m.Period, err)
		}
		r.Lines = append(r.Lines, lines...)
		r.Idle = append(r.Idle, totals)
		if m.Contract == nil {
			continue
		}
		result, err := m.Contract.settle(lines, drawn)
		if err == nil {
			lines, err = Difference(result.Due, m.Contract.Booked)
		}
		if err != nil {
			return Result{}, fmt.Errorf("cannot apply the contracts of %s: %w", m.Period, err)
		}
		r.Lines = append(r.Lines, lines...)
		r.Contracts = append(r.Contracts, result)
	}
	slices.SortStableFunc(r.Lines, func(a, b Line) int { return cmp.Compare(a.Kind.Step(), b.Kind.Step()) })
	return r, nil
}

// Difference returns the non-zero sums of after minus before, as unbooked lines ordered by
// month, Subscription uid, kind, meter, currency and term. The only error is [money.ErrOverflow].
func Difference(after, before []Line) ([]Line, error) {
	all := slices.Concat(after, before)
	for i := range before {
		l := &all[len(after)+i]
		l.Amount = -l.Amount
		l.Quantity = decimal.Decimal{}.Sub(l.Quantity)
	}
	compare := func(a, b Line) int {
		if order := cmp.Or(cmp.Compare(a.Period, b.Period), strings.Compare(a.UID, b.UID)); order != 0 {
			return order // Decides most comparisons; cmp.Or evaluates all of its arguments.
		}
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Meter, b.Meter), cmp.Compare(a.Currency, b.Currency),
			cmp.Compare(a.AccountUID, b.AccountUID), cmp.Compare(a.TermID, b.TermID))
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
		sum.Quantity = sum.Quantity.Add(l.Quantity)
		var err error
		if sum.Amount, err = money.Sum(sum.Amount, l.Amount); err != nil {
			return nil, err
		}
	}
	return slices.DeleteFunc(sums, func(l Line) bool { return l.Amount == 0 }), nil
}
