package rerating

import (
	"reflect"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
)

// Covers reports whether any of names is source or the meter of its class.
func Covers(names []meter.Name, source meter.Name) bool {
	return slices.ContainsFunc(names, func(n meter.Name) bool { return n.Covers(source) })
}

// intersects reports whether name and any of names cover a common source.
func intersects(names []meter.Name, name meter.Name) bool {
	return slices.ContainsFunc(names, func(n meter.Name) bool { return n.Covers(name) || name.Covers(n) })
}

// rates reports whether a book has a rate for any source that name covers.
func rates(book *charge.PriceBook, name meter.Name) bool {
	if book == nil {
		return false
	}
	return RateOf(*book, name).Known || slices.ContainsFunc(book.Custom, func(r pricing.CustomRate) bool {
		return intersects([]meter.Name{r.Meter.WithClass(r.Class)}, name)
	})
}

// Rates reports whether the layer has a rate, at any time, for a source that name covers.
func (l *Layer) Rates(name meter.Name) bool {
	if n := len(l.Later); n > 0 { // A dated change removes no rate.
		return rates(&l.Later[n-1].PriceBook, name)
	}
	return rates(l.Book, name)
}

// MayChange reports whether the layers of an hour can change the charges of a custom meter
// or class. If not, its usage is not needed.
func (s Stack) MayChange(hour time.Time, name meter.Name, offering string, stored charge.Terms) bool {
	charged := meterOf(stored, name)
	return slices.ContainsFunc(s, func(e entry) bool {
		if !e.covers(hour) || len(e.Named) > 0 && !intersects(e.Named, name) {
			return false
		}
		o, replaced := e.Offerings[offering]
		return replaced && e.replaces(o, name) && !reflect.DeepEqual(charged, meterOf(o.Terms, name)) ||
			charged != nil && e.Book != nil && (e.Complete || rates(e.BookAt(hour), name))
	})
}

// CustomMeter returns the terms of a custom source in an hour, or false if it is not charged.
func (s Stack) CustomMeter(hour time.Time, source meter.Name, offering string, stored charge.Terms) (charge.Meter, bool) {
	if m := meterOf(s.termsOf(hour, source, offering, stored), source); m != nil {
		return *m, true
	}
	return charge.Meter{}, false
}

// CustomBook returns a PriceBook with the rate, if any, of a custom source in an hour that
// stored has priced. A rate replaces that of the same meter and class. A rate without a
// class therefore leaves a class with its own rate as it is, unless the layer names the class.
func (s Stack) CustomBook(hour time.Time, source meter.Name, stored charge.PriceBook) charge.PriceBook {
	var found charge.PriceBook
	take := func(book *charge.PriceBook, named bool) (own bool) {
		rate, rated := book.Custom.Lookup(source)
		own = rated && (named || rate.Class == source.Class())
		if own || rated && found.Custom == nil {
			found = charge.PriceBook{Currency: book.Currency, Custom: pricing.CustomRates{rate}, Example: book.Example}
		}
		return own
	}
	for l := range s.at(hour, source) {
		if l.Book != nil && (take(l.BookAt(hour), slices.Contains(l.Named, source)) || l.Complete) {
			return found
		}
	}
	take(&stored, false)
	return found
}
