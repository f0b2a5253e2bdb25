package warning

import (
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
)

// CustomRates warns about rates, present or scheduled, for a meter that does not exist or
// that cannot be priced per month. A rate that has been replaced by now is ignored.
func CustomRates(b pricing.PriceBook, catalog meter.Catalog, now time.Time) []Warning {
	listed := slices.Clone(b.At(now).Custom)
	for _, c := range b.Scheduled {
		if c.From.After(now) {
			listed = append(listed, c.Custom...)
		}
	}
	var found []Warning
	seen := map[meter.Name]bool{}
	for _, r := range listed {
		m, exists := catalog[r.Meter]
		switch problem := pricing.PeriodProblem(m, r.PerMonth); {
		case seen[r.Meter]:
		case !exists:
			seen[r.Meter] = true
			found = append(found, newf(ReasonUnknownMeter, "customRates has a rate for %s, but no CustomMeter has that name; create it or correct the name", quote(string(r.Meter))))
		case problem != "":
			seen[r.Meter] = true
			found = append(found, Warning{ReasonMonthlyCounterRate, problem})
		}
	}
	return found
}

// Schedule warns about future changes by a factor of ten or more.
func Schedule(b pricing.PriceBook, now time.Time) []Warning {
	var found []Warning
	timeline := b.Timeline()
	for i, d := range timeline {
		if i > 0 && d.From.After(now) {
			found = append(found, largeChanges(timeline[i-1].Prices, d.Prices, "correct the scheduled entry from "+d.From.Format(time.RFC3339))...)
		}
	}
	return found
}

// ScheduleEdited warns about an edit that has less effect than it appears to: an edit of a
// scheduled change whose time has passed, or of a rate that such a change overrides.
func ScheduleEdited(before, after pricing.PriceBook, now time.Time) []Warning {
	was := pastChanges(before, now)
	is := pastChanges(after, now)
	hours := slices.Concat(slices.Collect(maps.Keys(was)), slices.Collect(maps.Keys(is)))
	slices.Sort(hours)
	var found []Warning
	for _, from := range slices.Compact(hours) {
		if was[from] != is[from] {
			found = append(found, newf(ReasonPastRatesChanged,
				"the scheduled entry from %s is in the past, so adding, changing or removing it affects only hours that are not final; correct final hours with kubectl finops rerate", from))
		}
	}

	old := listedRates(before.Rates, before.Custom)
	base := listedRates(after.Rates, after.Custom)
	for _, field := range slices.Sorted(maps.Keys(base)) {
		i := slices.IndexFunc(after.Scheduled, func(c pricing.Change) bool { return !c.From.After(now) && listedRates(c.Rates, c.Custom)[field] != "" })
		if i >= 0 && old[field] != base[field] {
			found = append(found, newf(ReasonRateOverridden, "%s changed, but scheduled[%d] has overridden it since %s; add a scheduled entry to change the rate in effect",
				field, i, after.Scheduled[i].From.UTC().Format(time.RFC3339)))
		}
	}
	return found
}

// pastChanges returns the content of the entries that have taken effect, by their time.
func pastChanges(b pricing.PriceBook, now time.Time) map[string]string {
	past := map[string]string{}
	for _, c := range b.Scheduled {
		if !c.From.After(now) {
			past[c.From.UTC().Format(time.RFC3339)] = fmt.Sprint(listedRates(c.Rates, c.Custom))
		}
	}
	return past
}

// listedRates returns the text of each rate by the name that messages use for it.
func listedRates(rates pricing.Rates, custom []pricing.ListedRate) map[string]string {
	listed := map[string]string{}
	for field, text := range rates {
		listed["rates."+string(field)] = text
	}
	for _, r := range custom {
		listed["the custom rate of "+quote(string(r.Meter.WithClass(r.Class)))] = fmt.Sprint(r.Price, r.PerMonth)
	}
	return listed
}

// largeCustomChanges compares the custom rates that both prices have.
func largeCustomChanges(before, after pricing.Prices, fix string) []Warning {
	const hoursPerMonth = 730
	describe := func(r pricing.CustomRate, currency string) (*big.Rat, string) {
		price := r.Price.Rat()
		text := r.Price.String() + " " + currency
		if r.PerMonth {
			return price.Quo(price, big.NewRat(hoursPerMonth, 1)), text + " per month"
		}
		return price, text
	}
	tenfold := func(x, y *big.Rat) bool { return x.Cmp(new(big.Rat).Mul(y, big.NewRat(10, 1))) >= 0 }
	var found []Warning
	for _, r := range after.Custom {
		source := r.Meter.WithClass(r.Class)
		previous, rated := before.Custom.Lookup(source)
		old, from := describe(previous, before.Currency)
		now, to := describe(r, after.Currency)
		if rated && old.Cmp(now) != 0 && (tenfold(old, now) || tenfold(now, old)) {
			found = append(found, newf(ReasonLargeRateChange,
				"the custom rate of %s changed tenfold or more, from %s to %s; if this is a mistake, %s", quote(string(source)), from, to, fix))
		}
	}
	return found
}

// Quantities compares the meters in a Subscription's quantities with the declared meters
// of its Offering.
func Quantities(given, declared []string) []Warning {
	var found []Warning
	for i, name := range given {
		if !slices.Contains(declared, name) {
			found = append(found, newf(ReasonQuantityIgnored,
				"quantities[%d] is not billed: the Offering has no declared CustomMeter %s; correct the name or remove the entry", i, quote(name)))
		}
	}
	if missing := slices.DeleteFunc(slices.Clone(declared), func(name string) bool { return slices.Contains(given, name) }); len(missing) > 0 {
		found = append(found, newf(ReasonNoQuantity,
			`the Offering charges for %s, but quantities has no entry, so nothing is billed; add one such as {meter: %s, value: "1"}, or with the value "0" if that is intended`,
			strings.Join(missing, ", "), missing[0]))
	}
	return found
}
