// Package forecast projects what a Subscription will be charged in the hours of a month
// that are not final yet.
//
// Fees are known in advance, so they are exact. Usage continues at the average of the
// latest final hours, and idle shares at that of the month's. A month's forecast is its final entries plus this projection.
package forecast

import (
	"cmp"
	"maps"
	"math/big"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// The sample covers a week, so that weekends count in proportion. Less than a day would
// extrapolate one time of day.
const (
	minSample = day
	maxSample = 7 * day

	day = 24 * time.Hour
)

// A Source is a meter's charges in one currency.
type Source struct{ Meter, Currency string }

// A Subscription holds the inputs of a projection.
type Subscription struct {
	Version *bill.Version
	Active  tick.ActivePeriod

	// FinalEnd is the end of the last final hour. It is zero if no hour is final.
	FinalEnd time.Time

	// ChargedEnd is the time until which the fee is charged, finally or not.
	ChargedEnd time.Time

	Fee         *tick.Terms // Nil if there is no fee, or if all of it has been charged.
	FeeCurrency string

	// Usage holds the sums of the usage charges in Sample, and Idle the idle shares of the
	// month's final hours.
	Usage, Idle map[Source]bill.Micros
}

// Sample returns the final hours whose usage is extrapolated: the last 168, which may
// begin in the previous month. It returns false if there are fewer than 24.
func (s Subscription) Sample() (bill.Period, bool) {
	return s.sampleFrom(s.FinalEnd.Add(-maxSample))
}

func (s Subscription) sampleFrom(earliest time.Time) (bill.Period, bool) {
	sample := bill.Period{From: hour.Later(hour.Of(s.Active.ActivatedAt), earliest), To: s.FinalEnd}
	return sample, !sample.From.Add(minSample).After(sample.To)
}

// Project returns the expected entries of the month after FinalEnd, one per meter and
// currency or, with byDay, also per day. Idle shares are Estimated. It can return money.ErrOverflow.
func (s Subscription) Project(month bill.Month, byDay bool) ([]bill.Entry, error) {
	rest := bill.Period{From: hour.Later(hour.Later(month.Start(), s.FinalEnd), hour.Of(s.Active.ActivatedAt)), To: month.End()}
	fees, err := s.projectFee(rest.Split(byDay))
	if err != nil {
		return nil, err
	}
	if s.Active.Ended() {
		// The hour of the deactivation counts, unless that is at its very start.
		if end := hour.Of(s.Active.DeactivatedAt.Add(hour.Length - time.Second)); end.Before(rest.To) {
			rest.To = end
		}
	}
	usage, err := s.extrapolate(s.Usage, s.FinalEnd.Add(-maxSample), rest.Split(byDay))
	if err != nil {
		return nil, err
	}
	shares, err := s.extrapolate(s.Idle, month.Start(), rest.Split(byDay))
	if err != nil {
		return nil, err
	}
	for i := range shares {
		shares[i].Kind = bill.KindIdle
		shares[i].Estimated = true
	}
	return slices.DeleteFunc(slices.Concat(fees, usage, shares), func(e bill.Entry) bool { return e.Amount == 0 }), nil
}

// Accrued returns the part of the fee period in progress at ChargedEnd that has passed, if
// the month bills that period. It can return money.ErrOverflow.
func (s Subscription) Accrued(month bill.Month) (bill.Entry, error) {
	source := Source{Meter: string(meter.Subscription), Currency: s.FeeCurrency}
	if s.Fee == nil || s.ChargedEnd.IsZero() {
		return s.entry(source, month.Period(), 0), nil
	}
	amount, due, err := s.Fee.Apply(s.Active).Accrued(s.ChargedEnd)
	if err != nil {
		return bill.Entry{}, err
	}
	if !due.After(month.Start()) || due.After(month.End()) { // Another month bills the period.
		return s.entry(source, month.Period(), 0), nil
	}
	return s.entry(source, month.Period(), amount), nil
}

func (s Subscription) projectFee(spans []bill.Period) ([]bill.Entry, error) {
	if s.Fee == nil {
		return nil, nil
	}
	fee := s.Fee.Apply(s.Active)
	entries := make([]bill.Entry, len(spans))
	for i, span := range spans {
		amount, err := fee.Amount(span.From, span.To)
		if err != nil {
			return nil, err
		}
		entries[i] = s.entry(Source{Meter: string(meter.Subscription), Currency: s.FeeCurrency}, span, amount)
	}
	return entries, nil
}

// extrapolate continues sums, which cover the final hours from earliest on. It rounds down
// once per currency. Each entry gets the increase of the rounded running total, so the
// entries add up to the same amount however they are split.
func (s Subscription) extrapolate(sums map[Source]bill.Micros, earliest time.Time, spans []bill.Period) ([]bill.Entry, error) {
	sample, sufficient := s.sampleFrom(earliest)
	if !sufficient {
		return nil, nil
	}
	sources := slices.SortedFunc(maps.Keys(sums), func(a, b Source) int {
		return cmp.Or(cmp.Compare(a.Currency, b.Currency), cmp.Compare(a.Meter, b.Meter))
	})
	var (
		entries     []bill.Entry
		running     big.Int // Micros times hours.
		projected   money.Micros
		sampleHours = big.NewInt(hours(sample))
	)
	for i, source := range sources {
		if i > 0 && source.Currency != sources[i-1].Currency {
			running = big.Int{}
			projected = 0
		}
		for _, span := range spans {
			running.Add(&running, money.Micros(sums[source]).Times(hours(span)))
			total, err := money.FloorDiv(&running, sampleHours)
			if err != nil {
				return nil, err
			}
			entries = append(entries, s.entry(source, span, total-projected))
			projected = total
		}
	}
	return entries, nil
}

func (s Subscription) entry(source Source, span bill.Period, amount money.Micros) bill.Entry {
	return bill.Entry{Version: s.Version, Meter: source.Meter, Time: span.From, Currency: source.Currency, Amount: bill.Micros(amount)}
}

func hours(p bill.Period) int64 { return int64(p.To.Sub(p.From) / hour.Length) }
