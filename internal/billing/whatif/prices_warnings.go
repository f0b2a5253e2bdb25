package whatif

import (
	"fmt"
	"maps"
	"slices"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/core/billing/rerating"
	"github.com/provider-finops/provider-finops/internal/core/billing/warning"
)

// review returns the warnings that applying the file's objects would give. The newest of
// the recorded PriceBooks stands in for the active one.
func (p *Prices) review(recorded charge.PriceBooks) []string {
	found, prices := slices.Clone(p.warnings), newestPrices(recorded)
	if p.PriceBook != nil {
		found = append(found, describe("PriceBook", warning.PricesProposed(prices, *p.PriceBook))...)
		prices = *p.PriceBook
	}
	for _, name := range slices.Sorted(maps.Keys(p.Offerings)) {
		terms := objects.OfferingTerms(&v1alpha1.Offering{Spec: v1alpha1.OfferingSpec{Pricing: p.Offerings[name]}})
		found = append(found, describe("Offering "+name, warning.OfferingAt(terms, "the PriceBook", prices))...)
	}
	return found
}

func newestPrices(recorded charge.PriceBooks) pricing.Prices {
	if len(recorded) == 0 {
		return pricing.Prices{}
	}
	book := recorded[slices.Max(slices.Collect(maps.Keys(recorded)))]
	prices := pricing.Prices{Currency: book.Currency, Rates: pricing.ParsedRates{}}
	for m, rate := range book.Rates {
		field, _ := pricing.FieldOf(m)
		prices.Rates[field] = rate
	}
	return prices
}

func describe(object string, found []warning.Warning) (lines []string) {
	for _, w := range found {
		lines = append(lines, fmt.Sprintf("%s (%s): %s", w.Reason, object, w.Message))
	}
	return lines
}

// omissions warns about each rate, fee and meter that was charged and that the file's
// objects lack. Call it after the charges have been read.
func (in *inputs) omissions() (found []string) {
	p := in.proposal
	for _, o := range in.offerings {
		replacement, replaced := p.Offerings[o.name]
		for source := range o.charged {
			if p.Named != nil && !slices.Contains(p.Named, source) {
				continue
			}
			field, what := "subscriptionFee", "the fee"
			if source != meter.Subscription {
				field, what = "meter "+string(source), "that usage"
			}
			switch omitted := replaced && !rerating.Charges(replacement.Terms, source); {
			case omitted && p.Named != nil:
				found = append(found, fmt.Sprintf("the Offering %s has no %s and --meter names it, so %s becomes free", o.name, field, what))
			case omitted && p.Complete:
				found = append(found, fmt.Sprintf("the Offering %s replaces all pricing and has no %s, so %s becomes free", o.name, field, what))
			case omitted:
				found = append(found, fmt.Sprintf("the Offering %s has no %s, so %s stays as it is; to refund it, use --meter %s", o.name, field, what, source))
			}
			switch omitted := p.Book != nil && source != meter.Subscription && !rerating.RateOf(*p.Book, source).Known; {
			case omitted && p.Complete:
				found = append(found, fmt.Sprintf("the PriceBook replaces all rates and has none for %s, so that usage becomes free", meter.Lookup(source).Rate))
			case omitted:
				found = append(found, fmt.Sprintf("the PriceBook has no rate %s, so that rate stays as it is", meter.Lookup(source).Rate))
			}
		}
	}
	slices.Sort(found)
	return slices.Compact(found)
}
