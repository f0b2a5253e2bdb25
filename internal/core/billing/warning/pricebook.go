package warning

import (
	"fmt"
	"maps"
	"math/big"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/billing/election"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
)

// Rates warns about example prices, and about rates that rounding changes.
func Rates(b pricing.PriceBook) []Warning {
	if b.Mode != pricing.Currency {
		return nil
	}
	toZero, inexact := rounded("rates", b.Rates)
	for i, c := range b.Scheduled {
		zero, other := rounded(fmt.Sprintf("scheduled[%d].rates", i), c.Rates)
		toZero = append(toZero, zero...)
		inexact = append(inexact, other...)
	}
	found := toZero // A condition has the reason of the first.
	if b.Example {
		found = append(found, newf(ReasonExamplePrices, "these are example prices, on which no month closes; create a PriceBook without spec.example"))
	}
	return append(found, inexact...)
}

func rounded(path string, rates pricing.Rates) (toZero, inexact []Warning) {
	for _, f := range pricing.Fields() {
		text := rates[f]
		rate, err := pricing.ParseRate(text)
		if !f.Charged() || err != nil || !rate.Rounded { // OpenCost gets the other rates unrounded.
			continue
		}
		if *rate.Micros == 0 {
			toZero = append(toZero, newf(ReasonRateRoundedToZero, `%s.%s %s rounds to 0; the smallest rate that is charged is "0.000001"`, path, f, quote(text)))
			continue
		}
		inexact = append(inexact, newf(ReasonRateRounded, "%s.%s %s is charged as %s, which is %s; use at most six decimals, or a CustomMeter, whose rates have 18",
			path, f, quote(text), amount(units(*rate.Micros)), deviation(text, *rate.Micros)))
	}
	return toZero, inexact
}

// deviation returns text such as "0.011% more" for a valid rate above zero.
func deviation(rate string, charged money.Micros) string {
	const maxDigits = 64 // More do not show in the result.
	whole, fraction, _ := strings.Cut(rate, ".")
	exact, _ := new(big.Rat).SetString("0" + strings.TrimLeft(whole, "0") + "." + fraction[:min(len(fraction), maxDigits)])
	difference := new(big.Rat).Sub(units(charged), exact)
	direction := "less"
	if difference.Sign() > 0 {
		direction = "more"
	}
	percent := difference.Abs(difference)
	percent.Mul(percent, big.NewRat(100, 1))
	text := strings.TrimRight(percent.Quo(percent, exact).FloatString(3), "0")
	if text == "0." {
		return "under 0.001% " + direction
	}
	return strings.TrimSuffix(text, ".") + "% " + direction
}

// PricesChanged warns when the active currency changes, when a rate changes by a
// factor of ten or more, and when a nonzero rate is removed.
func PricesChanged(before, after pricing.Prices) []Warning {
	var found []Warning
	if before.Currency != after.Currency {
		found = append(found, newf(ReasonCurrencyChanged,
			"the active currency changed from %s to %s; fees without subscriptionFee.currency keep their amount and are now charged in %[2]s",
			before.Currency, after.Currency))
	}
	return append(found, largeChanges(before, after, "correct it before the next collection finalizes an hour")...)
}

// PricesProposed is PricesChanged for prices that replace those of final charges. Fees
// keep their currency then. It ignores omitted rates, which matter only if they were charged.
func PricesProposed(recorded, proposed pricing.Prices) []Warning {
	var found []Warning
	if recorded.Currency != "" && recorded.Currency != proposed.Currency {
		found = append(found, newf(ReasonCurrencyChanged,
			"the currency changed from %s to %s; usage moves to it without conversion, and fees keep their currency", recorded.Currency, proposed.Currency))
	}
	recorded.Rates = maps.Clone(recorded.Rates)
	maps.DeleteFunc(recorded.Rates, func(f pricing.Field, _ money.Micros) bool {
		_, set := proposed.Rates[f]
		return !set
	})
	return append(found, largeChanges(recorded, proposed, "correct the file")...)
}

func largeChanges(before, after pricing.Prices, fix string) []Warning {
	if after.Rates == nil {
		return nil
	}
	var found []Warning
	for _, f := range pricing.Fields() {
		old, wasSet := before.Rates[f]
		now, isSet := after.Rates[f]
		if !wasSet || old == now || max(old, now)/10 < min(old, now) {
			continue
		}
		to := "unset"
		if isSet {
			to = amount(units(now)) + " " + after.Currency
		}
		found = append(found, newf(ReasonLargeRateChange,
			"rates.%s changed tenfold or more, from %s %s to %s; if this is a mistake, %s", f, amount(units(old)), before.Currency, to, fix))
	}
	return append(found, largeCustomChanges(before, after, fix)...)
}

// ActiveMarker warns about a failed attempt to mark a PriceBook as the active one: key
// is set as a label, or as an annotation with a value other than "true". The value
// "false" is taken as deliberate.
func ActiveMarker(key string, annotations, labels map[string]string) []Warning {
	if annotations[key] == election.ActiveAnnotationValue {
		return nil
	}
	var found []Warning
	if v, ok := annotations[key]; ok && !strings.EqualFold(v, "false") {
		found = append(found, newf(ReasonActiveMarkerIgnored, `annotation %s: %s is ignored: the value must be exactly "true"`, key, quote(v)))
	}
	if v, ok := labels[key]; ok && !strings.EqualFold(v, "false") {
		found = append(found, newf(ReasonActiveMarkerIgnored, `label %s is ignored: set an annotation of that name to "true"`, key))
	}
	return found
}
