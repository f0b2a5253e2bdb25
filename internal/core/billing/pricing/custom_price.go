package pricing

import (
	"fmt"
	"math/big"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// Offering condition reasons for custom meters.
const (
	CustomMeterNotFound Reason = "CustomMeterNotFound"
	CustomRateMissing   Reason = "CustomRateMissing"
	CustomRateInvalid   Reason = "CustomRateInvalid"
	InvalidMonthlyTerms Reason = "InvalidMonthlyTerms"
)

// A CustomPrice is a custom rate with an Offering's margin.
type CustomPrice struct {
	Meter    meter.Name
	Class    string
	Price    string // An exact decimal, in currency units.
	PerMonth bool
}

// customPrices returns the prices of the terms' custom meters, in the order of the spec
// and then of the classes.
func (t Terms) customPrices(rates CustomRates) []CustomPrice {
	var prices []CustomPrice
	unit := big.NewRat(money.PerUnit, 1)
	for _, item := range t.Custom {
		for _, r := range rates {
			if r.Meter != item.Meter {
				continue
			}
			micros := item.Margin.ApplyExact(new(big.Rat).Mul(r.Price.Rat(), unit))
			price := micros.Quo(micros, unit)
			places, _ := price.FloatPrec()
			prices = append(prices, CustomPrice{Meter: r.Meter, Class: r.Class, Price: price.FloatString(places), PerMonth: r.PerMonth})
		}
	}
	return prices
}

// CheckCustom fails if a custom meter of the terms does not exist or does not suit its monthly terms,
// or if the active PriceBook cannot price it. Without a valid active PriceBook it checks no rates,
// because the last valid ones may apply.
func CheckCustom(t Terms, catalog meter.Catalog, books []PriceBook) Failure {
	for _, item := range t.Custom {
		if _, found := catalog[item.Meter]; !found {
			return Failure{CustomMeterNotFound, fmt.Sprintf("CustomMeter %s does not exist or is being deleted; create it", item.Meter)}
		}
	}
	if failure := t.CheckMonthlyPeriods(catalog); failure.Reason != "" {
		return failure
	}
	book, _ := ActivePriceBook(books)
	prices := book.Prices()
	if prices.Rates == nil {
		return Failure{}
	}
	for _, item := range t.Custom {
		rated := false
		for _, r := range prices.Custom {
			if r.Meter != item.Meter {
				continue
			}
			rated = true
			if problem := PeriodProblem(catalog[r.Meter], r.PerMonth); problem != "" {
				return Failure{CustomRateInvalid, fmt.Sprintf("pricebook %s: %s", book.Key, problem)}
			}
		}
		if !rated {
			return Failure{CustomRateMissing, fmt.Sprintf(`pricebook %s has no rate in effect for CustomMeter %s; add one to its customRates, such as {meter: %[2]s, price: "0.10"}`,
				book.Key, item.Meter)}
		}
	}
	return Failure{}
}

// PeriodProblem explains why a rate per month does not suit a meter, or returns "". It
// suits a Counter only if that counts hours, as CPU seconds with a divisor of 3600 do.
func PeriodProblem(m meter.Custom, perMonth bool) string {
	if !perMonth || m.Kind != meter.Counter || countsHours(m.Unit) {
		return ""
	}
	return fmt.Sprintf("the rate of CustomMeter %s has per: Month, which divides the price by the hours of the month, but the meter counts %s; remove per",
		m.Name, m.Unit)
}

func countsHours(unit string) bool {
	return strings.HasSuffix(strings.TrimSuffix(strings.ToLower(unit), "s"), "hour")
}

// Tiered is an entry of resourcePricing or customMeters that has monthly terms.
type Tiered struct {
	Path  string // Such as customMeters[0].
	Meter meter.Name
	UpTo  []string // Of each step; empty if omitted.

	PerMonth bool // Its quantities are unit-months.
}

// CheckMonthly fails for monthly terms that the CRD's rules cannot reject.
func (t Terms) CheckMonthly() Failure {
	for _, m := range t.Monthly {
		if m.Meter == meter.Subscription {
			return Failure{InvalidMonthlyTerms, fmt.Sprintf(
				`pricing.%s.monthly does not apply to the meter subscription; set it on a usage meter, as in customMeters: [{name: storage, monthly: {included: "10"}}]`, m.Path)}
		}
		var last decimal.Decimal
		for i, text := range m.UpTo {
			bound, err := ParseDecimal(text)
			if text != "" && (err != nil || i > 0 && bound.Cmp(last) <= 0) {
				return Failure{InvalidMonthlyTerms, fmt.Sprintf(`pricing.%s.monthly.tiers.steps[%d].upTo (%q) must be above that of the step before it, `+
					`as in [{upTo: "100", factorMilli: 1000}, {upTo: "1000", factorMilli: 900}, {factorMilli: 800}]`, m.Path, i, clip(text))}
			}
			last = bound
		}
	}
	return t.CheckMonthlyPeriods(nil)
}

// CheckMonthlyPeriods fails if terms count unit-months of a meter that counts no hours. It passes
// the custom meters that the catalog lacks.
func (t Terms) CheckMonthlyPeriods(catalog meter.Catalog) Failure {
	for _, m := range t.Monthly {
		unit := catalog.Lookup(m.Meter).Unit
		mayLackHours := meter.Known(m.Meter) || catalog[m.Meter].Kind == meter.Counter
		if m.PerMonth && mayLackHours && !countsHours(unit) {
			return Failure{InvalidMonthlyTerms, fmt.Sprintf(
				"pricing.%s.monthly has per: Month, which multiplies its quantities by the hours of the month, but the meter %s counts %s; remove per", m.Path, m.Meter, unit)}
		}
	}
	return Failure{}
}
