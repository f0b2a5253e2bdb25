package rerating

import (
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
)

// DatedPrices are all rates that apply from an hour on. Re-ratings store their JSON.
type DatedPrices struct {
	pricing.Prices

	From time.Time `json:"from"`
}

// A DatedBook takes the place of a layer's Book from an hour on.
type DatedBook struct {
	charge.PriceBook

	From time.Time
}

// SetPrices sets the layer's rates. Nil sets none. later must be oldest first.
func (l *Layer) SetPrices(first *pricing.Prices, later []DatedPrices) {
	if first == nil {
		return
	}
	l.Book = new(bookOf(*first))
	for _, p := range later {
		l.Later = append(l.Later, DatedBook{PriceBook: bookOf(p.Prices), From: p.From})
	}
}

func bookOf(p pricing.Prices) charge.PriceBook {
	return charge.PriceBook{Currency: p.Currency, Rates: charge.RatesOf(p.Rates), Custom: p.Custom}
}

// BookAt returns the layer's rates in an hour, or nil if it has none.
func (l *Layer) BookAt(hour time.Time) *charge.PriceBook {
	if n := l.changesBy(hour); n > 0 {
		return &l.Later[n-1].PriceBook
	}
	return l.Book
}

// changesBy returns how many of Later have taken effect by an hour.
func (l *Layer) changesBy(hour time.Time) int {
	if n := slices.IndexFunc(l.Later, func(b DatedBook) bool { return b.From.After(hour) }); n >= 0 {
		return n
	}
	return len(l.Later)
}
