package pricing

import (
	"fmt"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// A Reason is why an Offering's price cannot be resolved.
type Reason string

// Offering condition reasons.
const (
	// NoActivePricebook means that no currency-mode PriceBook is active.
	NoActivePricebook Reason = "NoActivePricebook"

	// PricebookParseFailed means that a rate is invalid or a needed one is unset.
	PricebookParseFailed Reason = "PricebookParseFailed"

	// ValidationError means that the Offering's terms cannot be priced.
	ValidationError Reason = "ValidationError"
)

// A Failure describes why a price cannot be resolved. The zero value is success.
type Failure struct {
	Reason  Reason
	Message string
}

// A Fee holds the fields of a subscription fee that pricing uses. Callers copy
// the other fields to the status.
type Fee struct {
	Alignment   string
	Period      string
	PriceMicros money.Micros
	Currency    string // Empty unless the Offering sets it.
}

// An Item is one entry of an Offering's resourcePricing.
type Item struct {
	Meter  meter.Name
	Margin money.Margin
}

// Terms are the fee and meters of an Offering.
type Terms struct {
	Offering ref.Key
	Fee      *Fee
	Items    []Item
	Custom   []Item
	Monthly  []Tiered

	ShareIdle bool

	// OptionalRates omits the meters without a rate from the price, unless that leaves none.
	OptionalRates bool
}

// A UnitPrice is the price of one unit of a meter, including the margin.
type UnitPrice struct {
	Meter  meter.Name
	Micros money.Micros
}

// A Price is the resolved pricing that an Offering publishes in its status.
type Price struct {
	// Units has one entry per declared meter, in spec order. It is never nil.
	Units []UnitPrice

	// Custom has one entry per rate of the custom meters.
	Custom []CustomPrice

	// FeePeriod is the fee's period in its published form, empty without a fee.
	FeePeriod string

	// Origin identifies the PriceBook and generation that Units came from.
	Origin string
}

// Metered reports whether the terms need a PriceBook.
func (t Terms) Metered() bool { return len(t.Items)+len(t.Custom) > 0 }

// Duplicate fails if a meter is declared twice, because both entries would write
// the same charge row.
func (t Terms) Duplicate() Failure {
	seen := map[meter.Name]bool{}
	for _, item := range t.Items {
		if seen[item.Meter] {
			return Failure{ValidationError, fmt.Sprintf("duplicate meter %q in resourcePricing", item.Meter)}
		}
		seen[item.Meter] = true
	}
	return Failure{}
}

// Resolve returns an Offering's price, given all PriceBooks as they are now; see
// [PriceBook.At]. [CheckCustom] checks custom meters. A missing built-in rate is a
// failure: treating it as zero would publish the margin alone as the price.
func Resolve(t Terms, books []PriceBook) (Price, Failure) {
	if r := t.Duplicate(); r != (Failure{}) {
		return Price{}, r
	}

	price := Price{Units: []UnitPrice{}, Origin: originNone}
	if t.Fee != nil {
		price.FeePeriod = CanonicalPeriod(t.Fee.Alignment, t.Fee.Period)
	}
	if !t.Metered() {
		return price, Failure{}
	}

	book, ok := ActivePriceBook(books)
	if !ok {
		return Price{}, Failure{NoActivePricebook, fmt.Sprintf("offering %s: no active pricebook to resolve metered pricing", t.Offering)}
	}
	if r := checkUsedRates(t, book); r != (Failure{}) {
		return Price{}, r
	}
	parsed, _, err := book.parsedRates()
	if err != nil {
		return Price{}, Failure{PricebookParseFailed, fmt.Sprintf("pricebook %s: %s", book.Key, err)}
	}

	for _, item := range t.pricedItems(parsed) {
		unit, failure := unitPrice(t, item, book, parsed)
		if failure != (Failure{}) {
			return Price{}, failure
		}
		price.Units = append(price.Units, unit)
	}
	price.Custom = t.customPrices(book.Prices().Custom)
	price.Origin = origin(book)
	return price, Failure{}
}

// pricedItems returns the items that need a unit price.
func (t Terms) pricedItems(parsed ParsedRates) []Item {
	rated := slices.DeleteFunc(slices.Clone(t.Items), func(item Item) bool {
		field, metered := FieldOf(item.Meter)
		_, set := parsed[field]
		return t.OptionalRates && metered && !set
	})
	if len(rated) == 0 {
		return t.Items
	}
	return rated
}

// PriceChanged reports whether the current PriceBooks resolve to unit prices
// other than the published ones. It returns false if they do not resolve.
func PriceChanged(published []UnitPrice, custom []CustomPrice, t Terms, books []PriceBook) bool {
	now, failure := Resolve(t, books)
	return failure == (Failure{}) && (!slices.Equal(now.Units, published) || !slices.Equal(now.Custom, custom))
}

// ActivePriceBook returns the active currency-mode PriceBook. It returns false if
// there is none, or if several are briefly marked active during an election.
func ActivePriceBook(books []PriceBook) (PriceBook, bool) {
	active := slices.DeleteFunc(slices.Clone(books), func(b PriceBook) bool { return !b.Active || b.Mode != Currency })
	if len(active) != 1 {
		return PriceBook{}, false
	}
	return active[0], true
}

// checkUsedRates validates only the rates that the Offering uses, so that the
// message can name the affected meter.
func checkUsedRates(t Terms, book PriceBook) Failure {
	if book.Rates == nil {
		return Failure{}
	}
	for _, item := range t.Items {
		field, ok := FieldOf(item.Meter)
		if !ok {
			continue
		}
		text := book.Rates[field]
		if _, err := ParseRate(text); err != nil {
			bad := &RateError{Field: field, Value: text, Detail: err.Error()}
			return Failure{PricebookParseFailed, fmt.Sprintf("meter %q: pricebook %s: %s", item.Meter, book.Key, bad)}
		}
	}
	return Failure{}
}

func unitPrice(t Terms, item Item, book PriceBook, parsed ParsedRates) (UnitPrice, Failure) {
	if item.Meter == meter.Subscription {
		// This meter mirrors the fee. It adds no charge and its margin is ignored.
		unit := UnitPrice{Meter: item.Meter}
		if t.Fee != nil {
			unit.Micros = t.Fee.PriceMicros
		}
		return unit, Failure{}
	}
	field, ok := FieldOf(item.Meter)
	if !ok {
		return UnitPrice{}, Failure{ValidationError, fmt.Sprintf("meter %q is unknown", item.Meter)}
	}
	rate, set := parsed[field]
	if !set {
		return UnitPrice{}, Failure{PricebookParseFailed, fmt.Sprintf("rate %q is unset on pricebook %s", field, book.Key)}
	}
	micros, err := item.Margin.Apply(rate)
	if err != nil {
		return UnitPrice{}, Failure{ValidationError, fmt.Sprintf("meter %q: %s", item.Meter, err)}
	}
	return UnitPrice{Meter: item.Meter, Micros: micros}, Failure{}
}
