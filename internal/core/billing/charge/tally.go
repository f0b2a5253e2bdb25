package charge

import (
	"math/big"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

const secondsPerHour = int64(hour.Length / time.Second)

// Scaled is the non-negative number Int / 10^Digits.
type Scaled struct {
	Int    big.Int
	Digits int
}

// An Allocation holds the stored values of one workload from Start to End.
type Allocation struct {
	Start, End time.Time
	BookID     int64 // Zero without a PriceBook.
	Readings   []Reading

	// OverWindow is true if the meters that allow it are averaged over the whole hour.
	OverWindow bool
}

// A Reading is an allocation's value of one meter. Requested is always an average from
// Start to End, and is valid only if HasRequest is true.
type Reading struct {
	Meter           *meter.Definition
	Used, Requested Scaled
	HasRequest      bool
}

// billable returns the seconds of a that lie in both the hour and the active period
// (span), and those that lie in the hour (whole).
func (a *Allocation) billable(active tick.ActivePeriod, window time.Time) (span, whole int64) {
	from := max(a.Start.Unix(), window.Unix())
	to := min(a.End.Unix(), window.Unix()+secondsPerHour)
	whole = max(0, to-from)
	from = max(from, active.ActivatedAt.Unix())
	if active.Ended() {
		to = min(to, active.DeactivatedAt.Unix())
	}
	return max(0, to-from), whole
}

// A Tally is the exact usage of one Subscription in one hour.
type Tally struct {
	meters Meters
	parts  []tallyPart
}

// A tallyPart sums the readings that have the same meter, PriceBook and divisor. The
// quantity is sum / divisor; the division is deferred to stay exact. For partly billable
// allocations the divisor includes their duration: 100 bytes over 60 seconds, 30 of them
// billable, are held as 3,000 over 60.
type tallyPart struct {
	meter           meter.Name
	bookID, divisor int64
	sum             Scaled
}

// Reset empties the tally and keeps its memory. Further allocations are added on the bases
// of meters.
func (t *Tally) Reset(meters Meters) {
	t.meters = meters
	t.parts = t.parts[:0]
}

func (t *Tally) sum(name meter.Name, bookID, divisor int64) *Scaled {
	for i := range t.parts {
		if p := &t.parts[i]; p.divisor == divisor && p.bookID == bookID && p.meter == name {
			return &p.sum
		}
	}
	t.parts = slices.Grow(t.parts, 1)[:len(t.parts)+1]
	p := &t.parts[len(t.parts)-1]
	p.meter = name
	p.bookID = bookID
	p.divisor = divisor
	p.sum.Int.SetInt64(0)
	return &p.sum
}

// An Accumulator sums allocations into tallies and prices them. It reuses its memory and
// avoids reducing fractions. The zero value is ready to use, by one goroutine.
type Accumulator struct {
	factor, product, divisor, quotient, remainder big.Int
	powers                                        []*big.Int
}

func (acc *Accumulator) pow10(n int) *big.Int {
	for len(acc.powers) <= n {
		acc.powers = append(acc.powers, new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(len(acc.powers))), nil))
	}
	return acc.powers[n]
}

// Add adds to t the part of a during which the Subscription was active, within the hour
// that starts at window. It must agree with usage.sql in package postgres.
func (acc *Accumulator) Add(t *Tally, a *Allocation, active tick.ActivePeriod, window time.Time) {
	span, whole := a.billable(active, window)
	if span == 0 {
		return
	}
	share := whole
	if span == whole {
		span = 1
		share = 1
	}
	for i := range a.Readings {
		r := &a.Readings[i]
		value := &r.Used
		seconds := int64(1)
		switch {
		case r.Meter.OverWindow && a.OverWindow:
			seconds = secondsPerHour
		case r.Meter.Average:
			seconds = whole
		}
		if r.HasRequest {
			if b := t.meters.Basis(r.Meter.Name); b != pricing.BasisUsage && b.ChargesRequest(acc.exceeds(&r.Requested, whole, value, seconds)) {
				value = &r.Requested
				seconds = whole
			}
		}
		acc.addProduct(t.sum(r.Meter.Name, a.BookID, share*r.Meter.SumPerUnit()), value, seconds*span)
	}
}

// addProduct adds value × factor to sum.
func (acc *Accumulator) addProduct(sum, value *Scaled, factor int64) {
	if value.Int.Sign() == 0 {
		return
	}
	term := acc.product.Mul(&value.Int, acc.factor.SetInt64(factor))
	if value.Digits > sum.Digits {
		sum.Int.Mul(&sum.Int, acc.pow10(value.Digits-sum.Digits))
		sum.Digits = value.Digits
	} else if value.Digits < sum.Digits {
		term.Mul(term, acc.pow10(sum.Digits-value.Digits))
	}
	sum.Int.Add(&sum.Int, term)
}

// exceeds reports whether a × aSeconds is greater than b × bSeconds.
func (acc *Accumulator) exceeds(a *Scaled, aSeconds int64, b *Scaled, bSeconds int64) bool {
	acc.product.Mul(&a.Int, acc.factor.SetInt64(aSeconds)).Mul(&acc.product, acc.pow10(b.Digits))
	acc.quotient.Mul(&b.Int, acc.factor.SetInt64(bSeconds)).Mul(&acc.quotient, acc.pow10(a.Digits))
	return acc.product.Cmp(&acc.quotient) > 0
}

// denominator returns what p.sum.Int must be divided by. It is valid until the next call.
func (acc *Accumulator) denominator(p *tallyPart) *big.Int {
	return acc.divisor.Mul(acc.pow10(p.sum.Digits), acc.factor.SetInt64(p.divisor))
}

func (acc *Accumulator) usage(t *Tally, name meter.Name) []Usage {
	var usage []Usage
	for i := range t.parts {
		if p := &t.parts[i]; p.meter == name {
			usage = append(usage, Usage{Meter: name, BookID: p.bookID, Quantity: new(big.Rat).SetFrac(&p.sum.Int, acc.denominator(p))})
		}
	}
	return usage
}
