package collection

import (
	"cmp"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
)

// CandidatePriceBooks returns the currency-mode PriceBooks that can price a run's
// allocations, in order of preference.
//
// PriceBooks in the run's namespace come first: the active one, then the others
// by name. An active PriceBook in another namespace comes last, or first with
// activeFirst (PRICEBOOK_RESOLUTION=active). Callers skip a candidate that is not
// ready and has never had valid rates.
func CandidatePriceBooks(all []pricing.PriceBook, namespace string, activeFirst bool) []pricing.PriceBook {
	tier := func(b pricing.PriceBook) int {
		own := b.Key.Namespace == namespace
		switch {
		case b.Example && !b.Active: // It must not shadow the active PriceBook of another namespace.
			return 3
		case b.Active && (own || activeFirst):
			return 0
		case own:
			return 1
		default:
			return 2
		}
	}

	books := slices.DeleteFunc(slices.Clone(all), func(b pricing.PriceBook) bool {
		return b.Mode != pricing.Currency || b.Key.Namespace != namespace && !b.Active
	})
	slices.SortFunc(books, func(a, b pricing.PriceBook) int {
		return cmp.Or(
			cmp.Compare(tier(a), tier(b)),
			cmp.Compare(a.Key.Namespace, b.Key.Namespace),
			cmp.Compare(a.Key.Name, b.Key.Name),
		)
	})
	return books
}
