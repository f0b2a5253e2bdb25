// Package accrual moves amounts from the hour in which they are billed to the time that they
// pay for.
//
// The accrued fee of a span is what was charged in it, plus the part of the fee period in
// progress at its end, minus that at its start. Adjacent spans therefore add up exactly, and a
// span that starts and ends on fee boundaries equals its bill.
package accrual

import (
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// A Visitor receives an entry and the part of its amount that may still change.
type Visitor = func(e bill.Entry, provisional bill.Micros) error

// A View is the part of a period that has accrued.
type View struct {
	bill.Period // It ends with the hour in progress at the latest, and can be empty.

	end   time.Time     // The end of the hour in progress.
	spans []bill.Period // The days or months of Period.
}

// NewView returns the view of a period at now, by day or else by month.
func NewView(p bill.Period, byDay bool, now time.Time) View {
	v := View{Period: p, end: hour.Of(now).Add(hour.Length)}
	v.To = hour.Later(p.From, hour.Earlier(p.To, v.end))
	v.spans = v.Split(byDay)
	return v
}

// Spread divides an amount of a whole month, such as an adjustment, evenly among the hours of
// the month that have begun, and visits the parts in the view.
func (v View) Spread(e bill.Entry, visit func(bill.Entry) error) error {
	month := bill.MonthOf(e.Time)
	amount := e.Amount
	hours := bill.Micros(hour.Earlier(month.End(), v.end).Sub(month.Start()) / hour.Length)
	until := func(t time.Time) bill.Micros { // Divides first, so that it cannot overflow.
		passed := bill.Micros(t.Sub(month.Start()) / hour.Length)
		return amount/hours*passed + amount%hours*passed/hours
	}
	for _, span := range v.after(month.Start()) {
		if !span.From.Before(month.End()) {
			break
		}
		e.Time = span.From
		e.Amount = until(span.To) - until(span.From)
		if e.Amount == 0 {
			continue
		}
		if err := visit(e); err != nil {
			return err
		}
	}
	return nil
}

// Begun returns the part of a month's amount that falls on the hours that have begun.
func (v View) Begun(amount bill.Micros, month bill.Month) bill.Micros {
	hours := bill.Micros(month.End().Sub(month.Start()) / hour.Length)
	begun := bill.Micros(hour.Later(month.Start(), hour.Earlier(month.End(), v.end)).Sub(month.Start()) / hour.Length)
	return amount/hours*begun + amount%hours*begun/hours
}

// after returns the spans that end after t.
func (v View) after(t time.Time) []bill.Period {
	i, _ := slices.BinarySearchFunc(v.spans, t, func(span bill.Period, t time.Time) int {
		if span.To.After(t) {
			return 1
		}
		return -1
	})
	return v.spans[i:]
}

// A Version is a version of a Subscription and the time from which it is valid.
type Version struct {
	*bill.Version

	From time.Time
}

// A Fee is the recurring fee of one Subscription.
type Fee struct {
	Terms    tick.Terms
	Active   tick.ActivePeriod
	Versions []Version // Oldest first; at least one.

	// Currency returns the currency that bills the fee period that ends at due.
	Currency func(due time.Time) string

	// ChargedEnd is the time until which the fee is charged, and FinalEnd that until which its
	// charges are final. A closing fee that was charged in advance puts both in the future.
	ChargedEnd, FinalEnd time.Time

	// Released means that nothing more will be charged.
	Released bool

	charges []charge
}

// A charge records the Subscription version under which the fee was charged in a span.
type charge struct {
	at      int64 // Unix seconds of any instant of the span.
	version *bill.Version
}

// Charged records the sum of the fee's charges in one span of the view. Calls must be in the
// order of the spans.
func (f *Fee) Charged(e bill.Entry) {
	if e.Amount != 0 {
		f.charges = append(f.charges, charge{e.Time.Unix(), e.Version})
	}
}

// A balance is the fee for the elapsed part of the fee period in progress. It has accrued, but is
// charged only when the period ends.
type balance struct {
	amount, provisional bill.Micros
	version             *bill.Version
	currency            string
	due                 time.Time
}

// Accrue visits the entries that turn the fee's charges in the view into its accrued amounts.
// It can return money.ErrOverflow.
func (v View) Accrue(f *Fee, visit Visitor) error {
	spans := v.after(f.Active.ActivatedAt)
	fee := f.Terms.Apply(f.Active)
	if len(spans) == 0 {
		return nil
	}
	opening, err := v.balance(f, fee, spans[0].From)
	if err != nil {
		return err
	}
	for _, span := range spans {
		closing, err := v.balance(f, fee, span.To)
		if err != nil {
			return err
		}
		for _, b := range change(opening, closing) {
			if b.amount == 0 && b.provisional == 0 {
				continue
			}
			e := bill.Entry{Version: b.version, Meter: string(meter.Subscription), Time: span.From, Currency: b.currency, Amount: b.amount}
			if err := visit(e, b.provisional); err != nil {
				return err
			}
		}
		opening = closing
		if !span.To.Before(f.ChargedEnd) {
			break
		}
	}
	return nil
}

// Unsettled returns the amounts, by currency, that turn a month's stored charges of the fee into
// what has accrued of the periods that the month bills: plus the part of the period in progress,
// minus what was charged in advance. They do not depend on the view's period, and are zero once
// the month is charged. It can return money.ErrOverflow.
func (v View) Unsettled(f *Fee, month bill.Month) (bill.Sums, error) {
	var sums bill.Sums
	if !month.Start().Before(hour.Earlier(v.end, f.ChargedEnd)) {
		return sums, nil
	}
	fee := f.Terms.Apply(f.Active)
	now := hour.Earlier(month.End(), v.end)
	b, err := v.balance(f, fee, now)
	if err != nil {
		return bill.Sums{}, err
	}
	if b.amount != 0 && !b.due.After(month.End()) {
		if err := sums.Add(b.currency, b.amount); err != nil {
			return bill.Sums{}, err
		}
	}
	end := hour.Earlier(month.End(), f.ChargedEnd)
	if !now.Before(end) {
		return sums, nil
	}
	advance, err := fee.Amount(now, end)
	if err != nil {
		return bill.Sums{}, err
	}
	if advance == 0 {
		return sums, nil
	}
	nextDue := fee.Boundary(fee.Ticks(now) + 1)
	if err := sums.Add(f.Currency(nextDue), -bill.Micros(advance)); err != nil {
		return bill.Sums{}, err
	}
	return sums, nil
}

// change returns closing minus opening. The result is one balance if both have the same version
// and currency. Otherwise they belong to different bill entries, and it is the negated opening
// balance followed by the closing one.
func change(opening, closing balance) [2]balance {
	opening.amount = -opening.amount
	opening.provisional = -opening.provisional
	if opening.version == closing.version && opening.currency == closing.currency {
		closing.amount += opening.amount
		closing.provisional += opening.provisional
		return [2]balance{closing}
	}
	return [2]balance{opening, closing}
}

func (v View) balance(f *Fee, fee tick.Fee, t time.Time) (balance, error) {
	amount, due, err := fee.Accrued(hour.Later(f.Active.ActivatedAt, hour.Earlier(t, f.ChargedEnd)))
	if err != nil {
		return balance{}, err
	}
	if amount == 0 || f.Released && due.After(f.ChargedEnd) {
		return balance{}, nil
	}
	b := balance{amount: bill.Micros(amount), currency: f.Currency(due), due: due}
	if due.After(f.FinalEnd) {
		b.provisional = b.amount
	}
	b.version = f.owner(due, v.after(due.Add(-time.Second)))
	return b, nil
}

// owner returns the Subscription version under which the fee period that ends at due is charged,
// so that a bill and its accrued view have the same labels. spans is empty, or starts with the
// span that contains that charge.
func (f *Fee) owner(due time.Time, spans []bill.Period) (version *bill.Version) {
	var charges []charge
	if len(spans) > 0 {
		index := func(t time.Time) int {
			i, _ := slices.BinarySearchFunc(f.charges, t.Unix(), func(c charge, at int64) int { return int(c.at - at) })
			return i
		}
		charges = f.charges[index(spans[0].From):index(spans[0].To)]
	}
	for _, v := range f.Versions {
		if version != nil && !v.From.Before(due) {
			break
		}
		if len(charges) == 0 || slices.ContainsFunc(charges, func(c charge) bool { return c.version == v.Version }) {
			version = v.Version
		}
	}
	return version
}
