// Package objects reads billing's API objects and translates them into the types of
// the core. Controllers, webhooks, jobs and reports share it.
package objects

import (
	"maps"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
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
		Example:    b.Spec.Example,
		Custom:     listedRates(b.Spec.CustomRates),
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
		maps.DeleteFunc(book.Rates, unset)
	}
	for _, s := range b.Spec.Scheduled {
		change := pricing.Change{From: s.From.UTC(), Custom: listedRates(s.CustomRates)}
		if r := s.Rates; r != nil {
			change.Rates = pricing.Rates{
				pricing.FieldCPUHour:       string(r.CPUHour),
				pricing.FieldSpotCPUHour:   string(r.SpotCPUHour),
				pricing.FieldRAMGbHour:     string(r.RAMGbHour),
				pricing.FieldSpotRAMGbHour: string(r.SpotRAMGbHour),
				pricing.FieldPVGbHour:      string(r.PVGbHour),
				pricing.FieldGPUHour:       string(r.GPUHour),
				pricing.FieldNetworkGiB:    string(r.NetworkGiB),
			}
			maps.DeleteFunc(change.Rates, unset)
		}
		book.Scheduled = append(book.Scheduled, change)
	}
	return book
}

func unset(_ pricing.Field, text string) bool { return text == "" }

func listedRates(rates []v1alpha1.CustomRate) []pricing.ListedRate {
	if len(rates) == 0 {
		return nil
	}
	listed := make([]pricing.ListedRate, len(rates))
	for i, r := range rates {
		listed[i] = pricing.ListedRate{
			Meter: meter.Name(r.Meter), Class: string(r.Class), Price: string(r.Price), PerMonth: r.Per == v1alpha1.RatePeriodMonth,
		}
	}
	return listed
}
