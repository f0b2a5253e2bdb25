// Package rerating decides which prices apply to an hour after a month's re-ratings.
//
// A re-rating is a layer over the prices that were charged. It replaces only the rates and
// terms that it names, for the Subscriptions, meters and hours that it covers, so later
// layers leave the rest of earlier ones in effect.
package rerating

import (
	"iter"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// A Layer is one re-rating, or the proposal of a what-if.
type Layer struct {
	ID        string
	Book      *charge.PriceBook   // Nil replaces no rate.
	Later     []DatedBook         // Oldest first.
	Offerings map[string]Offering // By NAMESPACE/NAME.

	// From is the first hour. Covered is keyed by Subscription uid; nil covers everything.
	From    time.Time
	Covered map[string]Coverage

	// PoolsEnd is the end of the hours in which the rates also apply to the usage that SharedCosts
	// pool. It is zero if the layer selects only some Subscriptions, and unused if Covered is nil.
	PoolsEnd time.Time

	// Complete means that the layer voids earlier ones, and that a rate, meter or fee that
	// its objects omit is not charged. Otherwise only those in Named are removed from an
	// Offering that omits them.
	Complete bool
	Named    []meter.Name
}

// An Offering holds the replacement for an Offering's pricing.
type Offering struct {
	Terms     charge.Terms
	ShareIdle *bool // Nil keeps the setting.
}

// A Coverage is the part of one Subscription's charges that a layer applies to.
type Coverage struct {
	End    time.Time    `json:"end"`    // The end of the last hour that was final.
	Meters []meter.Name `json:"meters"` // Those that it reprices, including the fee and classes. Nil means all.
}

func (c Coverage) has(source meter.Name) bool {
	return c.Meters == nil || intersects(c.Meters, source)
}

// A Rate is a PriceBook's price of one unit, before the margin.
type Rate struct {
	Currency string
	Micros   money.Micros
	Known    bool // False if there is no rate, or if it was not recorded.
}

// RateOf returns a PriceBook's rate for a meter.
func RateOf(book charge.PriceBook, m meter.Name) Rate {
	micros, known := book.Rates[m]
	return Rate{Currency: book.Currency, Micros: micros, Known: known}
}

// Sets reports whether the layer has a rate or terms for a source of an Offering with the
// stored terms. A meter that only restates what applies already does not count, so that
// correcting a fee needs no usage data. earlier is the stack without the layer.
func (l *Layer) Sets(source meter.Name, offering string, stored charge.Terms, earlier Stack) bool {
	o, replaced := l.Offerings[offering]
	if source == meter.Subscription {
		return replaced && l.replaces(o, source)
	}
	charged := meterOf(stored, source) != nil || slices.ContainsFunc(earlier, func(e entry) bool {
		return meterOf(e.Offerings[offering].Terms, source) != nil
	})
	if (l.Rates(source) || l.Complete && l.Book != nil) && (charged || meterOf(o.Terms, source) != nil) {
		return true
	}
	if !replaced {
		return false
	}
	differs := func(terms charge.Terms, shares *bool) bool {
		return l.replaces(o, source) && !reflect.DeepEqual(meterOf(terms, source), meterOf(o.Terms, source)) ||
			charged && meter.Lookup(source).Requestable && o.ShareIdle != nil && shares != nil && *o.ShareIdle != *shares
	}
	return differs(stored, &stored.ShareIdle) || slices.ContainsFunc(earlier, func(e entry) bool {
		before, replaced := e.Offerings[offering]
		return replaced && e.has(source) && differs(before.Terms, before.ShareIdle)
	})
}

// ChangesTerms reports whether the layer gives a meter of an Offering other terms than the stored ones.
func (l *Layer) ChangesTerms(offering string, stored charge.Terms) bool {
	o, replaced := l.Offerings[offering]
	if !replaced {
		return false
	}
	return slices.ContainsFunc(slices.Concat(stored.Meters, stored.Custom, o.Terms.Meters, o.Terms.Custom), func(m charge.Meter) bool {
		return l.replaces(o, m.Name) && !reflect.DeepEqual(meterOf(stored, m.Name), meterOf(o.Terms, m.Name))
	})
}

// Overlaps reports whether two layers with Covered have a Subscription, meter and hour in common.
func (l *Layer) Overlaps(other *Layer) bool {
	for uid, a := range l.Covered {
		b, both := other.Covered[uid]
		if both && l.From.Before(b.End) && other.From.Before(a.End) && slices.ContainsFunc(a.Meters, b.has) {
			return true
		}
	}
	return false
}

// Reprices reports whether the layer reprices a source of any Subscription.
func (l *Layer) Reprices(source meter.Name) bool {
	for _, c := range l.Covered {
		if c.has(source) {
			return true
		}
	}
	return l.Covered == nil
}

func (l *Layer) rate(hour time.Time, m meter.Name) (rate Rate, replaced bool) {
	if l.Book == nil {
		return Rate{}, false
	}
	rate = RateOf(*l.BookAt(hour), m)
	return rate, rate.Known || l.Complete
}

// replaces reports whether the layer's o replaces the terms of a source.
func (l *Layer) replaces(o Offering, source meter.Name) bool {
	return l.Complete || intersects(l.Named, source) || Charges(o.Terms, source)
}

// Charges reports whether terms have a fee or meter.
func Charges(terms charge.Terms, source meter.Name) bool {
	return source == meter.Subscription && terms.Fee != nil || meterOf(terms, source) != nil
}

func meterOf(terms charge.Terms, name meter.Name) *charge.Meter {
	for _, meters := range []charge.Meters{terms.Meters, terms.Custom} {
		if i := slices.IndexFunc(meters, func(m charge.Meter) bool { return m.Name.Covers(name) }); i >= 0 {
			return &meters[i]
		}
	}
	return nil
}

// A Stack holds the layers that cover one Subscription, oldest first.
type Stack []entry

type entry struct {
	*Layer
	Coverage
}

func (e entry) covers(hour time.Time) bool {
	return e.Covered == nil || !hour.Before(e.From) && hour.Before(e.End)
}

// StackOf returns the layers that cover a Subscription. layers must be oldest first.
func StackOf(layers []*Layer, uid string) Stack {
	var s Stack
	for _, l := range layers {
		if c, covered := l.Covered[uid]; covered || l.Covered == nil {
			s = append(s, entry{l, c})
		}
	}
	return s
}

// StackOfPools returns the layers that cover the usage that SharedCosts pool. layers must be oldest first.
func StackOfPools(layers []*Layer) Stack {
	var s Stack
	for _, l := range layers {
		if l.Covered == nil || !l.PoolsEnd.IsZero() {
			s = append(s, entry{l, Coverage{End: l.PoolsEnd}})
		}
	}
	return s
}

// at yields the layers that apply to a source in an hour, newest first. That includes those
// that did not reprice it, because a later layer may add the meter.
func (s Stack) at(hour time.Time, source meter.Name) iter.Seq[*Layer] {
	return func(yield func(*Layer) bool) {
		for _, e := range slices.Backward(s) {
			selected := len(e.Named) == 0 || Covers(e.Named, source)
			if selected && e.covers(hour) && (!yield(e.Layer) || e.Complete) {
				return
			}
		}
	}
}

// Exact reports whether a layer that is not Complete covers an hour. Such a layer has
// repriced every hour that it covers.
func (s Stack) Exact(hour time.Time) bool {
	return slices.ContainsFunc(s, func(e entry) bool { return !e.Complete && len(e.Meters) > 0 && e.covers(hour) })
}

// Restates reports whether the newest layer already sets all that l does for a Subscription.
func (s Stack) Restates(l *Layer, uid string) bool {
	if len(s) == 0 {
		return false
	}
	last := s[len(s)-1]
	sameRates := repeatsRates(l.Book, last.Book) && reflect.DeepEqual(last.Later, l.Later)
	sameTerms := maps.EqualFunc(last.Offerings, l.Offerings, func(a, b Offering) bool { return reflect.DeepEqual(a, b) })
	coversHours := !last.From.After(l.From) && !last.End.Before(l.Covered[uid].End)
	coversMeters := len(last.Named) == 0 || slices.Equal(last.Named, l.Named) || l.setsOnlyRatesOf(last.Named)
	return sameRates && sameTerms && coversHours && coversMeters
}

// setsOnlyRatesOf reports whether the layer has nothing but current rates of the named built-in meters.
func (l *Layer) setsOnlyRatesOf(named []meter.Name) bool {
	if l.Book == nil || len(l.Book.Custom) > 0 || len(l.Later) > 0 || len(l.Offerings) > 0 {
		return false
	}
	for name := range l.Book.Rates {
		if !Covers(named, name) {
			return false
		}
	}
	return true
}

// repeatsRates reports whether earlier has every rate of book. Either may be nil.
func repeatsRates(book, earlier *charge.PriceBook) bool {
	if book == nil || earlier == nil {
		return book == nil
	}
	for name := range book.Rates {
		if RateOf(*book, name) != RateOf(*earlier, name) {
			return false
		}
	}
	return len(book.Custom) == 0 || book.Currency == earlier.Currency && reflect.DeepEqual(book.Custom, earlier.Custom)
}

// Newest returns the last layer that covers any hour of a source, or nil.
func (s Stack) Newest(source meter.Name) *Layer {
	for _, e := range slices.Backward(s) {
		if e.has(source) {
			return e.Layer
		}
	}
	return nil
}

// Rate returns the rate that replaces the PriceBook's in an hour, or false if none does.
func (s Stack) Rate(hour time.Time, m meter.Name) (Rate, bool) {
	for l := range s.at(hour, m) {
		if rate, replaced := l.rate(hour, m); replaced {
			return rate, true
		}
	}
	return Rate{}, false
}

// SharesIdle reports whether a meter of an Offering with the stored setting shares the idle
// cost of an hour.
func (s Stack) SharesIdle(hour time.Time, m meter.Name, offering string, stored bool) bool {
	for l := range s.at(hour, m) {
		if shares := l.Offerings[offering].ShareIdle; shares != nil {
			return *shares
		}
	}
	return stored
}

// Terms returns the fee and built-in meters of an Offering in an hour. Only sources are replaced.
// The meters are in the order of [meter.Sources].
func (s Stack) Terms(hour time.Time, sources []meter.Name, offering string, stored charge.Terms) charge.Terms {
	terms := charge.Terms{ShareIdle: stored.ShareIdle}
	for _, source := range meter.Sources() {
		from := stored
		if slices.Contains(sources, source) {
			from = s.termsOf(hour, source, offering, stored)
		}
		if source == meter.Subscription {
			terms.Fee = from.Fee
			terms.FeeCurrency = from.FeeCurrency
			if from.Fee != nil && from.FeeCurrency == "" && slices.Contains(sources, source) {
				terms.FeeCurrency = s.feeCurrency(hour, offering)
			}
		} else if m := meterOf(from, source); m != nil {
			terms.Meters = append(terms.Meters, *m)
		}
	}
	return terms
}

// termsOf returns the terms that decide on a source in an hour.
func (s Stack) termsOf(hour time.Time, source meter.Name, offering string, stored charge.Terms) charge.Terms {
	for l := range s.at(hour, source) {
		if o, replaced := l.Offerings[offering]; replaced && l.replaces(o, source) {
			return o.Terms
		}
	}
	return stored
}

// feeCurrency returns the last currency that a layer gave the fee of an hour, or "".
func (s Stack) feeCurrency(hour time.Time, offering string) string {
	for l := range s.at(hour, meter.Subscription) {
		if currency := l.Offerings[offering].Terms.FeeCurrency; currency != "" {
			return currency
		}
	}
	return ""
}

// Key returns equal strings for stacks and hours to which the same layers apply alike.
func (s Stack) Key(hour time.Time) string {
	var key strings.Builder
	for _, e := range s {
		if e.covers(hour) {
			key.WriteString("\n" + e.ID + " " + strconv.Itoa(e.changesBy(hour)))
			for _, m := range e.Meters {
				key.WriteString(" " + string(m))
			}
		}
	}
	return key.String()
}

// Boundaries returns, in ascending order, the times at which any layer starts, ends or
// changes its rates.
func Boundaries(layers []*Layer) []time.Time {
	var all []time.Time
	for _, l := range layers {
		all = append(all, l.From)
		for _, b := range l.Later {
			all = append(all, b.From)
		}
		for _, c := range l.Covered {
			all = append(all, c.End)
		}
	}
	slices.SortFunc(all, time.Time.Compare)
	return slices.CompactFunc(all, time.Time.Equal)
}
