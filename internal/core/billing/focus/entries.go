package focus

import (
	"cmp"
	"iter"
	"math/big"
	"slices"
	"strconv"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// Entries are the amounts of one Subscription in a billing export: its charges, its
// credits and corrections, and the differences from rounding its invoice lines.
type Entries struct {
	Charges     []Charge
	Adjustments []Adjustment
	Roundings   []Entry
}

// HideAccounts shows the entries as those of their namespace.
func (e *Entries) HideAccounts() {
	for i := range e.Charges {
		e.Charges[i].Account = nil
	}
	for i := range e.Adjustments {
		e.Adjustments[i].Account = nil
	}
}

// Rows yields the entries' rows by start time. Ties keep the order of the fields of
// [Entries], and of each slice. A row is valid until the next one is yielded.
func (d *Dataset) Rows(e Entries) iter.Seq[*Row] {
	// index is a position in the concatenation of the three slices.
	type position struct {
		start time.Time
		index int
	}
	firstAdjustment := len(e.Charges)
	firstRounding := len(e.Charges) + len(e.Adjustments)
	order := make([]position, 0, firstRounding+len(e.Roundings))
	for i := range e.Charges {
		order = append(order, position{e.Charges[i].Start, len(order)})
	}
	for i := range e.Adjustments {
		order = append(order, position{e.Adjustments[i].Start, len(order)})
	}
	for i := range e.Roundings {
		order = append(order, position{e.Roundings[i].Start, len(order)})
	}
	slices.SortStableFunc(order, func(a, b position) int { return a.start.Compare(b.start) })

	return func(yield func(*Row) bool) {
		var row Row
		for _, p := range order {
			switch {
			case p.index < firstAdjustment:
				row = d.Charge(&e.Charges[p.index])
			case p.index < firstRounding:
				row = d.Adjustment(&e.Adjustments[p.index-firstAdjustment])
			default:
				row = d.Rounding(&e.Roundings[p.index-firstRounding])
			}
			if !yield(&row) {
				return
			}
		}
	}
}

// Sum sorts one Subscription's charges in place, adds up those that belong in one
// row, and drops sums without an amount, a quantity or usage. The result does not
// depend on the order of the input. Sum fails if an amount overflows.
func Sum(charges []Charge) (sums []Charge, err error) {
	slices.SortFunc(charges, compareCharges)
	sums = charges[:0]
	for i := range charges {
		if len(sums) == 0 || compareCharges(sums[len(sums)-1], charges[i]) != 0 {
			sums = append(sums, charges[i])
			continue
		}
		last := &sums[len(sums)-1]
		last.Used = new(big.Int).Add(last.used(), charges[i].used())
		last.Quantity = new(big.Int).Add(last.Quantity, charges[i].Quantity)
		if last.Amount, err = money.Sum(last.Amount, charges[i].Amount); err != nil {
			return nil, err
		}
	}
	return slices.DeleteFunc(sums, func(c Charge) bool {
		return c.Amount == 0 && c.pricingQuantity().Sign() == 0 && (c.Meter == meter.Subscription || c.used().Sign() == 0)
	}), nil
}

func compareCharges(a, b Charge) int {
	if order := a.Start.Compare(b.Start); order != 0 {
		return order
	}
	return cmp.Or(
		cmp.Compare(a.Subscription.Version, b.Subscription.Version),
		cmp.Compare(a.Meter, b.Meter),
		cmp.Compare(a.Currency, b.Currency),
		cmp.Compare(a.UnitPrice, b.UnitPrice),
		cmp.Compare(a.Block.Zeros, b.Block.Zeros),
		cmp.Compare(a.Block.MonthHours, b.Block.MonthHours),
		cmp.Compare(a.Unit, b.Unit),
		cmp.Compare(a.OfferingUID, b.OfferingUID),
		cmp.Compare(strconv.FormatBool(a.Provisional), strconv.FormatBool(b.Provisional)),
	)
}
