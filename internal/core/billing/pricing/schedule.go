package pricing

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// A ListedRate is an unparsed entry of customRates.
type ListedRate struct {
	Meter    meter.Name
	Class    string
	Price    string
	PerMonth bool
}

// A Change is an entry of scheduled. It overrides the rates that it lists from its hour on.
type Change struct {
	From   time.Time
	Rates  Rates
	Custom []ListedRate
}

// At returns the PriceBook as it is at a time: with the changes up to then applied, and
// without a schedule. An invalid PriceBook is returned unchanged, so it stays invalid.
func (b PriceBook) At(t time.Time) PriceBook {
	if len(b.Scheduled) == 0 {
		return b
	}
	if _, _, err := b.parsedRates(); err != nil {
		return b
	}
	return b.apply(t)
}

// PricesAt returns the prices in effect at a time; see [PriceBook.Prices].
func (b PriceBook) PricesAt(t time.Time) Prices { return b.At(t).Prices() }

// Dated are the prices in effect from an hour until the next Dated.
type Dated struct {
	Prices

	From time.Time // Zero for the prices before the first change.
}

// Timeline returns all prices of a valid currency-mode PriceBook in order of time, or nil
// for any other.
func (b PriceBook) Timeline() []Dated {
	all := []Dated{{Prices: b.Prices()}}
	if all[0].Rates == nil {
		return nil
	}
	for _, c := range b.changes() {
		all = append(all, Dated{From: c.From.UTC(), Prices: b.apply(c.From).Prices()})
	}
	return all
}

// NextChange returns the first scheduled time after t, or false if there is none.
func (b PriceBook) NextChange(t time.Time) (time.Time, bool) {
	for _, c := range b.changes() {
		if c.From.After(t) {
			return c.From, true
		}
	}
	return time.Time{}, false
}

// HasCustomRates reports whether the PriceBook lists a custom rate for any time.
func (b PriceBook) HasCustomRates() bool {
	return len(b.Custom) > 0 || slices.ContainsFunc(b.Scheduled, func(c Change) bool { return len(c.Custom) > 0 })
}

func (b PriceBook) changes() []Change {
	return slices.SortedFunc(slices.Values(b.Scheduled), func(x, y Change) int { return x.From.Compare(y.From) })
}

func (b PriceBook) apply(t time.Time) PriceBook {
	rates := Rates{}
	custom := map[meter.Name]ListedRate{}
	for _, c := range append([]Change{{From: t, Rates: b.Rates, Custom: b.Custom}}, b.changes()...) {
		if c.From.After(t) {
			break
		}
		for field, text := range c.Rates {
			rates[field] = cmp.Or(text, rates[field])
		}
		for _, r := range c.Custom {
			custom[r.Meter.WithClass(r.Class)] = r
		}
	}
	b.Rates = rates
	b.Custom = nil
	b.Scheduled = nil
	for _, source := range slices.Sorted(maps.Keys(custom)) {
		b.Custom = append(b.Custom, custom[source])
	}
	return b
}

// checkSchedule returns the first error in scheduled, and notes on rounded rates.
func (b PriceBook) checkSchedule() (notes []string, err error) {
	seen := map[int64]int{}
	for i, c := range b.Scheduled {
		path := fmt.Sprintf("scheduled[%d]", i)
		from := c.From.UTC().Format(time.RFC3339Nano)
		if !c.From.Equal(c.From.Truncate(time.Hour)) || c.From.Unix() < 0 {
			return nil, fmt.Errorf("%s.from (%s) must be a full UTC hour, such as 2027-06-01T00:00:00Z", path, from)
		}
		if first, twice := seen[c.From.Unix()]; twice {
			return nil, fmt.Errorf("%s.from (%s) repeats scheduled[%d].from; list all rates of one hour in one entry, "+
				`as in {from: "2027-06-01T00:00:00Z", customRates: [{meter: storage, price: "0.09"}, {meter: api-calls, price: "0.0004"}]}`, path, from, first)
		}
		seen[c.From.Unix()] = i

		_, rounded, err := Parse(c.Rates)
		if err != nil {
			return nil, fmt.Errorf("%s.rates: %w", path, err)
		}
		for _, note := range rounded {
			notes = append(notes, path+": "+note)
		}
		if _, err := parseCustom(path+".customRates", c.Custom); err != nil {
			return nil, err
		}
	}
	return notes, nil
}

// parseCustom sorts the rates by meter and class, so that their order in the spec does
// not make a new stored version. Errors start with path.
func parseCustom(path string, listed []ListedRate) (CustomRates, error) {
	var rates CustomRates
	seen := map[meter.Name]int{}
	for i, r := range listed {
		if !r.Meter.Custom() || r.Meter != r.Meter.Meter() {
			return nil, fmt.Errorf("%s[%d].meter (%q) must be the name of a CustomMeter, such as api-calls", path, i, clip(string(r.Meter)))
		}
		source := r.Meter.WithClass(r.Class)
		if first, twice := seen[source]; twice {
			return nil, fmt.Errorf("%s[%d] repeats the meter and class of %s[%d] (%q); keep one, or give each its class, "+
				`as in [{meter: storage, class: ssd, price: "0.10"}, {meter: storage, price: "0.04"}]`, path, i, path, first, clip(string(source)))
		}
		seen[source] = i
		price, err := ParseDecimal(r.Price)
		if err != nil {
			return nil, fmt.Errorf("%s[%d].price: %w", path, i, err)
		}
		rates = append(rates, CustomRate{Meter: r.Meter, Class: r.Class, Price: price, PerMonth: r.PerMonth})
	}
	slices.SortFunc(rates, func(x, y CustomRate) int {
		return cmp.Or(cmp.Compare(x.Meter, y.Meter), cmp.Compare(x.Class, y.Class))
	})
	return rates, nil
}

var plainDecimal = regexp.MustCompile(`^[0-9]{1,18}(\.[0-9]{1,18})?$`)

// ParseDecimal parses a decimal string of the API, which may have leading zeros. The
// error does not name the field.
func ParseDecimal(text string) (decimal.Decimal, error) {
	if strings.HasPrefix(text, "-") {
		return decimal.Decimal{}, fmt.Errorf(`%q must be a plain decimal without a sign, such as "0.031": it cannot be negative`, clip(text))
	}
	if !plainDecimal.MatchString(text) {
		return decimal.Decimal{}, fmt.Errorf(`%q must be a plain decimal with at most 18 digits on each side of the point, such as "0.031"`, clip(text))
	}
	text = strings.TrimLeft(text, "0")
	if text == "" || text[0] == '.' {
		text = "0" + text
	}
	return decimal.Parse(text)
}
