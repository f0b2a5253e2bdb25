package charge

import (
	"fmt"
	"math/big"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
)

// A Line is one allocation's contribution to a charge.
type Line struct {
	Start, End time.Time
	BookID     int64

	// WholeSeconds of the allocation lie in the hour, and SpanSeconds of those lie in the
	// active period.
	SpanSeconds, WholeSeconds int64

	// Rated is true if the allocation's PriceBook has a rate for the meter. Unrated
	// allocations are not billed.
	Rated    bool
	Rate     money.Micros
	Price    money.Micros // The rate after applying the margin.
	Quantity *big.Rat     // Used or Requested, as the meter's basis selects.
	Amount   *big.Rat     // Exact micros. Only the sum of all lines is rounded.

	// Used and Requested are in the meter's unit. Requested is nil if no request was
	// recorded or nothing is billable.
	Used, Requested *big.Rat

	// WindowAverage is the stored value if it is an average over the whole hour, or nil.
	WindowAverage *big.Rat
}

// Line prices one allocation for one meter, of which it must have a reading. The lines of
// an hour add up to the row that [Calculator.ClosedRows] returns.
func (c Calculator) Line(a *Allocation, window time.Time, m Meter, books PriceBooks) (Line, error) {
	var acc Accumulator
	quantity := func(basis pricing.Basis) *big.Rat {
		return acc.measure(a, c.active, window, Meter{Name: m.Name, Basis: basis})
	}
	l := Line{Start: a.Start, End: a.End, BookID: a.BookID, Used: quantity(pricing.BasisUsage), Quantity: quantity(m.Basis), Amount: new(big.Rat)}
	l.SpanSeconds, l.WholeSeconds = a.billable(c.active, window)
	l.Rate, l.Rated = books[a.BookID].Rates[m.Name]

	r := &a.Readings[slices.IndexFunc(a.Readings, func(r Reading) bool { return r.Meter.Name == m.Name })]
	if a.OverWindow && r.Meter.OverWindow {
		l.WindowAverage = new(big.Rat).SetFrac(&r.Used.Int, acc.pow10(r.Used.Digits))
	}
	if l.SpanSeconds == 0 {
		return l, nil
	}
	if r.HasRequest {
		l.Requested = quantity(pricing.BasisRequest)
	}
	if !l.Rated {
		return l, nil
	}
	var err error
	if l.Price, err = m.Margin.Apply(l.Rate); err != nil {
		return Line{}, fmt.Errorf("cannot price a row of pricebook %d: %w", a.BookID, err)
	}
	l.Amount.Mul(l.Quantity, new(big.Rat).SetInt64(int64(l.Price)))
	return l, nil
}
