package whatif

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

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
func (p *Prices) review(recorded charge.PriceBooks, catalog meter.Catalog) []string {
	found := slices.Concat(p.warnings, p.reviewMeters(catalog))
	prices := newestPrices(recorded)
	if p.PriceBook != nil {
		found = append(found, describe("PriceBook", warning.PricesProposed(prices, *p.PriceBook))...)
		prices = *p.PriceBook
	}
	for _, name := range slices.Sorted(maps.Keys(p.Offerings)) {
		terms := offeringTerms(p.Offerings[name])
		found = append(found, describe("Offering "+name, warning.OfferingAt(terms, "the PriceBook", prices))...)
	}
	return found
}

// reviewMeters warns about custom meters that are not recorded, and about per: Month on counters.
func (p *Prices) reviewMeters(catalog meter.Catalog) (found []string) {
	check := func(object string, name meter.Name) {
		if !catalog.Known(name) {
			found = append(found, fmt.Sprintf("the %s names the meter %s, but no such CustomMeter is recorded, so it has no effect", object, name))
		}
	}
	if p.PriceBook != nil {
		rates := slices.Clone(p.PriceBook.Custom)
		for _, dated := range p.Scheduled {
			rates = append(rates, dated.Custom...)
		}
		for _, rate := range rates {
			check("PriceBook", rate.Meter)
			if pricing.PeriodProblem(catalog[rate.Meter], rate.PerMonth) != "" {
				found = append(found, fmt.Sprintf("%s is a Counter, but per: Month divides its price by the hours of the month; remove per", rate.Meter))
			}
		}
	}
	for name, terms := range p.Offerings {
		if failure := offeringTerms(terms).CheckMonthlyPeriods(catalog); failure.Reason != "" {
			found = append(found, "Offering "+name+": "+failure.Message)
		}
		for _, m := range terms.CustomMeters {
			check("Offering "+name, meter.Name(m.Name))
		}
	}
	slices.Sort(found)
	return slices.Compact(found)
}

func offeringTerms(p v1alpha1.Pricing) pricing.Terms {
	return objects.OfferingTerms(&v1alpha1.Offering{Spec: v1alpha1.OfferingSpec{Pricing: p}})
}

func newestPrices(recorded charge.PriceBooks) pricing.Prices {
	if len(recorded) == 0 {
		return pricing.Prices{}
	}
	book := recorded[slices.Max(slices.Collect(maps.Keys(recorded)))]
	prices := pricing.Prices{Currency: book.Currency, Rates: pricing.ParsedRates{}, Custom: book.Custom}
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
func (r *repricer) omissions() (found []string) {
	p := r.proposal
	for _, o := range r.offerings {
		replacement, replaced := p.Offerings[o.name]
		for source := range o.charged {
			if p.Named != nil && !rerating.Covers(p.Named, source) {
				continue
			}
			field := "subscriptionFee"
			what := "the fee"
			if source != meter.Subscription {
				field = "meter " + string(source.Meter())
				what = "that usage"
			}
			switch omitted := replaced && !rerating.Charges(replacement.Terms, source); {
			case omitted && p.Named != nil:
				found = append(found, fmt.Sprintf("the Offering %s has no %s and --meter names it, so %s becomes free", o.name, field, what))
			case omitted && p.Complete:
				found = append(found, fmt.Sprintf("the Offering %s replaces all pricing and has no %s, so %s becomes free", o.name, field, what))
			case omitted:
				found = append(found, fmt.Sprintf("the Offering %s has no %s, so %s stays as it is; to refund it, use --meter %s", o.name, field, what, source.Meter()))
			}
			if p.Book != nil && source != meter.Subscription && r.lacksRate(source, r.selection.From) {
				found = append(found, r.omittedRate(source))
			}
		}
	}
	slices.Sort(found)
	return slices.Compact(found)
}

// lacksRate reports whether the proposal's PriceBook leaves a source without a new rate in an hour.
func (r *repricer) lacksRate(source meter.Name, hour time.Time) bool {
	book := r.proposal.BookAt(hour)
	rate, rated := book.Custom.Lookup(source)
	if !rated {
		return !rerating.RateOf(*book, source).Known
	}
	if rate.Class == source.Class() || r.proposal.Complete || slices.Contains(r.proposal.Named, source) {
		return false
	}
	for id := range r.customBooks[source] { // The rate of other classes does not replace its own.
		if stored, _ := r.books[id].Custom.Lookup(source); stored.Class != "" {
			return true
		}
	}
	return false
}

func (r *repricer) omittedRate(source meter.Name) string {
	rate := cmp.Or(meter.Lookup(source).Rate, string(source))
	if i := slices.IndexFunc(r.proposal.Later, func(b rerating.DatedBook) bool { return !r.lacksRate(source, b.From) }); i >= 0 {
		rate += " before " + r.proposal.Later[i].From.UTC().Format(time.RFC3339)
	}
	if r.proposal.Complete {
		return fmt.Sprintf("the PriceBook replaces all rates and has none for %s, so that usage becomes free", rate)
	}
	return fmt.Sprintf("the PriceBook has no rate %s, so that rate stays as it is", rate)
}
