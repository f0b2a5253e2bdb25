package charge

import (
	"math/big"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
)

// A Usage is an exact quantity of one meter, in the meter's unit, that a Subscription
// used in one hour while it was active. It sums allocations with the same PriceBook on the
// meter's basis. An hour can have several for the same meter and PriceBook.
type Usage struct {
	Meter    meter.Name
	BookID   int64 // Zero without a PriceBook.
	Quantity *big.Rat

	// Used is the measured usage of a meter with another basis, or nil.
	Used *big.Rat
}

// Unrated returns the meters, and the sources of custom meters, that have usage without a
// rate. That usage is not billed, so callers should report it.
func (c Calculator) Unrated(usage []Usage, books PriceBooks) []meter.Name {
	var unrated []meter.Name
	for _, m := range c.builtIn() {
		for _, u := range usage {
			if u.Meter == m.Name && !books.rated(u) && u.Quantity.Sign() > 0 {
				unrated = append(unrated, m.Name)
				break
			}
		}
	}
	for _, u := range usage {
		if !c.terms.Custom.Cover(u.Meter) || u.Quantity.Sign() == 0 || slices.Contains(unrated, u.Meter) {
			continue
		}
		if _, rated := books[u.BookID].Custom.Lookup(u.Meter); !rated {
			unrated = append(unrated, u.Meter)
		}
	}
	return unrated
}

// A PriceBook is a snapshot of the rates that applied when an allocation was
// collected.
type PriceBook struct {
	ID       int64
	Currency string
	Rates    Rates
	Custom   pricing.CustomRates
	Example  bool // The rates are placeholders.
}

// PriceBooks maps database IDs to snapshots.
type PriceBooks map[int64]PriceBook

func (p PriceBooks) rated(u Usage) bool {
	book := p[u.BookID]
	_, rated := book.Rates[u.Meter]
	if !rated {
		_, rated = book.Custom.Lookup(u.Meter)
	}
	return rated
}

// Rates are prices per unit, before the margin. A meter without a rate has no entry.
type Rates map[meter.Name]money.Micros

// RatesOf returns the rates that price a meter.
func RatesOf(parsed pricing.ParsedRates) Rates {
	rates := Rates{}
	for _, m := range meter.Sources() {
		field, _ := pricing.FieldOf(m)
		if rate, set := parsed[field]; set {
			rates[m] = rate
		}
	}
	return rates
}
