// Package objects reads billing's API objects and translates them into the types of
// the core. Controllers, webhooks, jobs and reports share it.
package objects

import (
	"maps"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// TypePricingMounted is a condition that only the active PriceBook has, while OpenCost does
// not read its prices. It is then False.
const TypePricingMounted = "PricingMounted"

// PriceBook converts a PriceBook object. It preserves the difference between nil rates
// and an empty rates block.
func PriceBook(b *v1alpha1.PriceBook) pricing.PriceBook {
	book := pricing.PriceBook{
		Key:        ref.Key{Namespace: b.Namespace, Name: b.Name},
		Generation: b.Generation,
		Active:     b.Status.Active,
		Mode:       string(b.Spec.ValuationMode),
		Currency:   b.Spec.Currency,
	}
	if r := b.Spec.Rates; r != nil {
		book.Rates = pricing.Rates{
			pricing.FieldCPUHour:       r.CPUHour,
			pricing.FieldSpotCPUHour:   r.SpotCPUHour,
			pricing.FieldRAMGbHour:     r.RAMGbHour,
			pricing.FieldSpotRAMGbHour: r.SpotRAMGbHour,
			pricing.FieldPVGbHour:      r.PVGbHour,
			pricing.FieldGPUHour:       r.GPUHour,
			pricing.FieldNetworkGiB:    r.NetworkGiB,
		}
		maps.DeleteFunc(book.Rates, func(_ pricing.Field, text string) bool { return text == "" })
	}
	return book
}
