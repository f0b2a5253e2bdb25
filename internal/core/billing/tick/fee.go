package tick

import (
	"fmt"
	"math/big"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// Terms define an Offering's recurring fee. A tick is one period; its price is due
// at its end, the boundary. The first (opening) tick may be short.
type Terms struct {
	Period      Period
	PriceMicros money.Micros
	MinPeriods  int64 // Ticks before a deleted Subscription can be removed; zero if unset.

	// Exact prorates the opening and the closing tick by the real length of their periods.
	Exact bool

	// BillMinPeriods charges MinPeriods ticks even if the Subscription ends earlier.
	BillMinPeriods bool
}

// maxBilledPeriods keeps the end of the longest billed term within an int64 of seconds.
const maxBilledPeriods = 100_000

// With validates and adds the optional fields proration and billMinPeriods.
func (t Terms) With(proration string, billMinPeriods bool) (Terms, error) {
	t.Exact = proration == "Exact"
	t.BillMinPeriods = billMinPeriods
	if proration != "" && !t.Exact {
		return Terms{}, fmt.Errorf("cannot use proration %.60q: want Exact, or none", proration)
	}
	if billMinPeriods && (t.MinPeriods < 1 || t.MinPeriods > maxBilledPeriods) {
		return Terms{}, fmt.Errorf("cannot use billMinPeriods: want a minPeriods from 1 to %d", maxBilledPeriods)
	}
	return t, nil
}

// ParseTerms validates the fields of a fee. The error names the invalid field.
func ParseTerms(alignment Alignment, period string, price money.Micros, minPeriods int64) (Terms, error) {
	p, err := ParsePeriod(alignment, period)
	if err != nil {
		return Terms{}, err
	}
	if price < 1 {
		return Terms{}, fmt.Errorf("cannot charge a fee of priceMicros %d: want at least 1", price)
	}
	if minPeriods < 0 {
		return Terms{}, fmt.Errorf("cannot use minPeriods %d: want at least 1, or none", minPeriods)
	}
	return Terms{Period: p, PriceMicros: price, MinPeriods: minPeriods}, nil
}

// An ActivePeriod is the time from a Subscription's activation to its
// deactivation.
type ActivePeriod struct {
	ActivatedAt   time.Time
	DeactivatedAt time.Time // Zero while active. Not rounded to a tick boundary.
}

// Ended reports whether the Subscription is deactivated.
func (p ActivePeriod) Ended() bool { return !p.DeactivatedAt.IsZero() }

// Expecting returns the period with an end that is not recorded yet, moved to notBefore if
// that is later. It changes nothing if end is zero or the period has ended.
func (p ActivePeriod) Expecting(end, notBefore time.Time) ActivePeriod {
	if !end.IsZero() && !p.Ended() {
		p.DeactivatedAt = hour.Later(hour.Later(end, notBefore), p.ActivatedAt)
	}
	return p
}

// A Fee computes the fee of one Subscription for any span of time.
type Fee struct {
	terms Terms
	grid  grid
	ended bool
	snap  int64
	end   int64 // The end of the time that is paid for. It is before snap only if the terms are Exact.
}

// Apply returns the Fee for an active period.
func (t Terms) Apply(active ActivePeriod) Fee {
	f := Fee{terms: t, grid: grid{period: t.Period, activated: active.ActivatedAt.Unix()}, ended: active.Ended()}
	if f.ended {
		f.end = max(active.DeactivatedAt.Unix(), f.grid.activated)
		if t.BillMinPeriods {
			f.end = max(f.end, f.grid.boundary(t.MinPeriods))
		}
		f.snap = f.grid.snap(f.end)
		if !t.Exact {
			f.end = f.snap
		}
	}
	return f
}

// Ticks returns the number of boundaries in (activation, t]. It includes those
// after the deactivation, because minPeriods counts them.
func (f Fee) Ticks(t time.Time) int64 { return f.grid.ticks(t.Unix()) }

// Boundary returns the nth tick boundary, n >= 1.
func (f Fee) Boundary(n int64) time.Time { return time.Unix(f.grid.boundary(n), 0).UTC() }

// Snap returns the last boundary that is charged: the first at or after the deactivation, or
// the end of a billed minimum term. It returns false while the Subscription is active.
func (f Fee) Snap() (time.Time, bool) {
	if !f.ended {
		return time.Time{}, false
	}
	return time.Unix(f.snap, 0).UTC(), true
}

// PaidUntil returns the end of the time that an ended Subscription pays for.
func (f Fee) PaidUntil() time.Time { return time.Unix(f.end, 0).UTC() }

// MinPeriodsPassed reports whether at least MinPeriods ticks have passed at t.
func (f Fee) MinPeriodsPassed(t time.Time) bool { return f.Ticks(t) >= f.terms.MinPeriods }

// Accrued returns the fee of the tick in progress at t in proportion to the time that has
// passed, rounded down, and the boundary at which all of it is due.
func (f Fee) Accrued(t time.Time) (money.Micros, time.Time, error) {
	n := f.Ticks(t)
	start := f.grid.activated
	if n > 0 {
		start = f.grid.boundary(n)
	}
	due := f.Boundary(n + 1)
	if t.Unix() <= start {
		return 0, due, nil
	}
	whole, err := f.Amount(t, due)
	if err != nil {
		return 0, due, err
	}
	end := due.Unix()
	if f.ended {
		end = min(end, f.end)
	}
	if t.Unix() >= end {
		return whole, due, nil
	}
	accrued, err := money.FloorDiv(whole.Times(t.Unix()-start), big.NewInt(end-start))
	return accrued, due, err
}

// A Due is the fee for one span of time.
type Due struct {
	Ticks  int64 // Boundaries in the span, including that of the opening tick.
	Amount money.Micros

	// ProratedSeconds is the length of the opening tick if the span contains a
	// prorated one, and zero otherwise.
	ProratedSeconds int64

	// ClosingSeconds is the time paid for if the span contains a prorated closing tick.
	// PeriodSeconds is the real length of the period that Exact terms prorate in the span.
	ClosingSeconds, PeriodSeconds int64
}

// Amount returns the fee for (start, end]: one price per boundary up to
// [Fee.Snap], with the opening tick prorated. An empty or reversed span costs
// nothing. It returns [money.ErrOverflow] if the result is too large.
func (f Fee) Amount(start, end time.Time) (money.Micros, error) {
	due, err := f.Due(start, end)
	return due.Amount, err
}

// Due is like [Fee.Amount], but also returns the tick count and proration.
func (f Fee) Due(start, end time.Time) (Due, error) {
	from := start.Unix()
	to := end.Unix()
	if f.ended {
		from = min(from, f.snap)
		to = min(to, f.snap)
	}
	if to <= from {
		return Due{}, nil
	}

	due := Due{Ticks: f.grid.ticks(to) - f.grid.ticks(from)}
	total := f.terms.PriceMicros.Times(due.Ticks)
	if f.terms.Exact && due.Ticks > 0 {
		f.prorateExactly(&due, total, from, to)
	} else if first := f.grid.first(); from < first && first <= to {
		opening, err := f.opening()
		if err != nil {
			return Due{}, err
		}
		total.Sub(total, big.NewInt(int64(f.terms.PriceMicros-opening)))
		if f.terms.Period.alignment != ActivatedAt {
			due.ProratedSeconds = first - f.grid.activated
		}
	}

	amount, err := money.FromInt(total)
	if err != nil {
		return Due{}, fmt.Errorf("cannot charge %d ticks of %d micros: %w", due.Ticks, f.terms.PriceMicros, err)
	}
	due.Amount = amount
	return due, nil
}

// prorateExactly reduces total to the time paid for in the first and the last tick of (from, to].
func (f Fee) prorateExactly(due *Due, total *big.Int, from, to int64) {
	for _, n := range slices.Compact([]int64{f.grid.ticks(from) + 1, f.grid.ticks(to)}) {
		start := f.grid.start(n)
		end := f.grid.boundary(n)
		first := max(start, f.grid.activated)
		last := end
		if f.ended && f.end < end {
			last = f.end
			due.ClosingSeconds = f.end - first
		} else if first > start {
			due.ProratedSeconds = end - first
		}
		if last-first < end-start {
			due.PeriodSeconds = end - start
			part := f.terms.PriceMicros.Times(last - first)
			total.Add(total, part.Quo(part, big.NewInt(end-start))).Sub(total, f.terms.PriceMicros.Times(1))
		}
	}
}

// opening returns the prorated price of the opening tick. It is capped at the
// full price, because a 31-day month is longer than the nominal month.
func (f Fee) opening() (money.Micros, error) {
	if f.terms.Period.alignment == ActivatedAt {
		return f.terms.PriceMicros, nil
	}
	seconds := min(f.grid.first()-f.grid.activated, f.terms.Period.seconds)
	return money.FloorDiv(f.terms.PriceMicros.Times(seconds), big.NewInt(f.terms.Period.seconds))
}
