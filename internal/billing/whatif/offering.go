package whatif

import (
	"reflect"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/core/billing/rerating"
)

// A storedOffering is one stored version of an Offering.
type storedOffering struct {
	id    int64
	name  string // NAMESPACE/NAME.
	terms charge.Terms

	charged  map[meter.Name]bool // The sources that have amounts in the selected hours.
	variants map[variantKey]*offering
}

// A variantKey is equal for Subscriptions and hours in which an Offering is repriced alike.
type variantKey struct {
	sources string // The sources to reprice.
	layers  string // See [rerating.Stack.Key].
}

// An offering is a storedOffering under the layers that apply to some hours.
type offering struct {
	*storedOffering

	terms                    [sides]charge.Terms
	tariffs                  [sides][]*charge.Tariff // Empty unless repriceUsage.
	repriceFee, repriceUsage bool
	byCurrency               []currencyTariff // The proposed tariffs.

	custom *customPrices // Nil unless a custom meter is repriced.

	// tallies is the number of usage sums: 2 if the proposal changes the basis of a meter, else 1.
	tallies side
}

// reprices reports whether the charges of a source are recomputed.
func (o *offering) reprices(source meter.Name) bool {
	switch {
	case source == meter.Subscription:
		return o.repriceFee
	case meter.Known(source):
		return o.repriceUsage
	}
	return o.custom != nil && rerating.Covers(o.custom.names, source)
}

// tariff returns nil for a meter that is not charged or not repriced.
func (o *offering) tariff(at side, name meter.Name) *charge.Tariff {
	if i := slices.IndexFunc(o.tariffs[at], func(t *charge.Tariff) bool { return t.Name == name }); i >= 0 {
		return o.tariffs[at][i]
	}
	return nil
}

// variant returns an Offering as it applies to the hours of s that are being repriced.
func (in *inputs) variant(stored *storedOffering, s *subscription) *offering {
	if stored == nil {
		return nil
	}
	if stored.variants[s.key] == nil {
		stored.variants[s.key] = in.newOffering(stored, s.stack, s.sources, s.from)
	}
	return stored.variants[s.key]
}

// newOffering compares the stored pricing with that of an hour to find what must be
// recomputed. If usage must, it pairs each meter with the PriceBooks.
func (in *inputs) newOffering(stored *storedOffering, stack rerating.Stack, sources []meter.Name, hour time.Time) *offering {
	before := stack.Terms(hour, nil, stored.name, stored.terms)
	after := stack.Terms(hour, sources, stored.name, stored.terms)
	o := &offering{storedOffering: stored, terms: [sides]charge.Terms{before, after}, tallies: 1}
	o.repriceFee = !reflect.DeepEqual(before.Fee, after.Fee) || before.FeeCurrency != after.FeeCurrency
	o.custom = in.newCustomPrices(stored, stack, sources, hour)
	replaced := map[meter.Name]charge.PriceBooks{}
	for _, m := range after.Meters {
		if rate, replaces := stack.Rate(hour, m.Name); replaces && slices.Contains(sources, m.Name) {
			replaced[m.Name] = in.booksAt(m.Name, rate)
		}
	}
	o.repriceUsage = !reflect.DeepEqual(before.Meters, after.Meters) || len(replaced) > 0
	if !o.repriceUsage {
		return o
	}
	for at, t := range o.terms {
		for _, m := range t.Meters {
			m.Name = meter.Name(in.intern(string(m.Name)))
			in.meters[m.Name] = true
			if before.Meters.Basis(m.Name) != after.Meters.Basis(m.Name) {
				o.tallies = sides
			}
			if m.Basis != pricing.BasisUsage {
				in.requested[m.Name] = true
			}
			tariff := &charge.Tariff{Meter: m, Books: in.books}
			if books, replaces := replaced[m.Name]; replaces && side(at) == proposed {
				tariff.Books = books
			}
			o.tariffs[at] = append(o.tariffs[at], tariff)
		}
	}
	for _, tariff := range o.tariffs[proposed] {
		o.byCurrency = append(o.byCurrency, splitByCurrency(tariff)...)
	}
	return o
}

// booksAt returns PriceBooks that all price a meter at one rate.
func (in *inputs) booksAt(name meter.Name, rate rerating.Rate) charge.PriceBooks {
	book := charge.PriceBook{Currency: in.intern(rate.Currency)}
	if rate.Known {
		book.Rates = charge.Rates{name: rate.Micros}
	}
	books := charge.PriceBooks{0: book} // Zero is for usage without a PriceBook.
	for id := range in.books {
		books[id] = book
	}
	return books
}
