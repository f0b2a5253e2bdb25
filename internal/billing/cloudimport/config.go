package cloudimport

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/focusfile"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// DefaultCompleteAfter is the default of Config.CompleteAfter.
const DefaultCompleteAfter = 120 * time.Hour

// A Config holds the settings of a source.
type Config struct {
	Name          string
	Settings      focusfile.Settings
	Rates         Rates
	CompleteAfter time.Duration
	CostJob       bool // A CostJob imports it.
}

// A Rate converts a currency into that of the PriceBook, from a month on.
type Rate struct {
	Currency string          `json:"currency"`
	Rate     decimal.Decimal `json:"rate"`
	From     bill.Month      `json:"from,omitzero"`
}

// Rates are in any order.
type Rates []Rate

// Validate returns an error if a currency has two rates from the same month.
func (all Rates) Validate() error {
	for i, r := range all {
		if slices.ContainsFunc(all[:i], r.replaces) {
			return fmt.Errorf("%s has two exchange rates from %s: keep one", r.Currency, cmp.Or(r.From.String(), "the beginning"))
		}
	}
	return nil
}

func (r Rate) replaces(other Rate) bool { return r.Currency == other.Currency && r.From == other.From }

// With adds newer rates. Each replaces those of its currency from the same month or a later one.
func (all Rates) With(newer Rates) Rates {
	kept := slices.DeleteFunc(slices.Clone(all), func(old Rate) bool {
		return slices.ContainsFunc(newer, func(r Rate) bool { return r.Currency == old.Currency && r.From <= old.From })
	})
	return append(kept, newer...)
}

// In returns the rates of a month, by currency.
func (all Rates) In(month bill.Month) map[string]decimal.Decimal {
	rates := map[string]decimal.Decimal{}
	for _, r := range slices.SortedFunc(slices.Values(all), func(a, b Rate) int { return cmp.Compare(a.From, b.From) }) {
		if r.From <= month {
			rates[r.Currency] = r.Rate
		}
	}
	return rates
}
