package warning

import (
	"math/big"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

const (
	// neutralFactor is the factorMilli that leaves a rate unchanged. An Offering
	// multiplies a PriceBook rate by factorMilli, in thousandths.
	neutralFactor = 1000

	// maxPercentFactor is the largest factorMilli that looks like a percentage.
	maxPercentFactor = 199

	secondsPerHour = 3600
)

// Offering warns about likely mistakes in the terms and, if one of the PriceBooks is
// active, about unit prices that are distorted by rounding or differ from the
// fee in currency.
func Offering(t pricing.Terms, books []pricing.PriceBook) []Warning {
	book, _ := pricing.ActivePriceBook(books)
	return OfferingAt(t, "PriceBook "+book.Key.String(), book.Prices())
}

// OfferingAt is Offering for the given prices, which are zero if none are known. source
// names them in messages.
func OfferingAt(t pricing.Terms, source string, prices pricing.Prices) []Warning {
	found := slices.Concat(duplicates(t.Items), feePeriod(t.Fee), tinyFee(t.Fee))
	metered := len(t.Custom) > 0
	for _, item := range t.Custom {
		found = append(found, margin(item, 0)...) // Custom prices are not rounded.
	}
	for _, item := range t.Items {
		if field, ok := pricing.FieldOf(item.Meter); ok {
			metered = true
			found = append(found, margin(item, prices.Rates[field])...)
			found = append(found, tinyMargin(item, prices.Rates[field])...)
		}
	}
	if prices.Currency != "" && metered && t.Fee != nil && t.Fee.Currency != "" && t.Fee.Currency != prices.Currency {
		found = append(found, newf(ReasonFeeCurrencyMismatch,
			"subscriptionFee.currency is %s, but %s prices usage in %s; status.costs adds both without conversion",
			t.Fee.Currency, source, prices.Currency))
	}
	if t.ShareIdle && !slices.ContainsFunc(t.Items, func(i pricing.Item) bool { return meter.Lookup(i.Meter).Requestable }) {
		found = append(found, newf(ReasonIdleWithoutMeter,
			"shareIdle has no effect: idle cost is divided by billed quantity; add %s to resourcePricing", meter.Join(meter.Requestable(), "or")))
	}
	return found
}

func duplicates(items []pricing.Item) (found []Warning) {
	count := map[meter.Name]int{}
	for _, item := range items {
		count[item.Meter]++
		if count[item.Meter] != 2 {
			continue
		}
		fix := "keep one entry"
		if meter.Lookup(item.Meter).Requestable {
			fix += ", and to bill the larger of usage and requests, give it basis: Max"
		}
		found = append(found, newf(ReasonDuplicateMeter, "resourcePricing lists %s more than once, so the Offering cannot become Ready; %s", quote(string(item.Meter)), fix))
	}
	return found
}

func feePeriod(fee *pricing.Fee) []Warning {
	if fee == nil {
		return nil
	}
	period, err := tick.ParsePeriod(tick.Alignment(fee.Alignment), fee.Period)
	if err != nil || period.Seconds() >= secondsPerHour {
		return nil
	}
	daily := new(big.Rat).Mul(units(fee.PriceMicros), big.NewRat(24*secondsPerHour, period.Seconds()))
	return []Warning{newf(ReasonShortFeePeriod,
		"subscriptionFee.period %q is shorter than an hour, so the fee of %s costs %s per day; for a monthly fee use tickAlignment MonthBoundary with period 1mo",
		fee.Period, amount(units(fee.PriceMicros)), amount(daily))}
}

// margin checks a meter's factor. The rate is zero if it is unknown.
func margin(item pricing.Item, rate money.Micros) []Warning {
	f := item.Margin.FactorMilli
	if f == nil || *f == 0 || *f == neutralFactor {
		return nil
	}
	var found []Warning
	if *f <= maxPercentFactor {
		discount := strings.TrimSuffix(big.NewRat(neutralFactor-*f, 10).FloatString(1), ".0")
		found = append(found, newf(ReasonLargeDiscount,
			"factorMilli %d of meter %s is a discount of %s%%; the unit is thousandths, so a markup of 15%% is 1150", *f, item.Meter, discount))
	}
	switch price, err := item.Margin.Apply(rate); {
	case err != nil, rate == 0:
	case price == 0:
		found = append(found, newf(ReasonRateRoundedToZero,
			"factorMilli %d of meter %s rounds the rate of %d micros down to 0, so usage is free; raise the factor or the rate", *f, item.Meter, rate))
	case price == rate:
		found = append(found, newf(ReasonMarginLostToRounding,
			"factorMilli %d of meter %s adds no margin: the price rounds down to the rate of %d micros; raise the factor or use absoluteMicros", *f, item.Meter, rate))
	}
	return found
}

func units(m money.Micros) *big.Rat { return big.NewRat(int64(m), int64(money.PerUnit)) }

// amount formats currency units with two to six decimals.
func amount(r *big.Rat) string {
	text := r.FloatString(6)
	cents := len(text) - 4
	return text[:cents] + strings.TrimRight(text[cents:], "0")
}
