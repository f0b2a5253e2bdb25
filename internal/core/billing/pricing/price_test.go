package pricing

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

func factor(milli int64) money.Margin { return money.Margin{FactorMilli: &milli} }
func plus(micros int64) money.Margin  { return money.Margin{AbsoluteMicros: &micros} }

func items(meters ...meter.Name) []Item {
	list := make([]Item, 0, len(meters))
	for _, m := range meters {
		list = append(list, Item{Meter: m})
	}
	return list
}

// TestResolve checks the unit prices that an Offering publishes, in micros
// (millionths of a currency unit). factor multiplies a rate in thousandths and
// plus adds micros: the rate "1.80" with factor(1200) gives 2,160,000.
func TestResolve(t *testing.T) {
	type want struct {
		Price   Price
		Failure Failure
	}

	offering := ref.Key{Namespace: "catalogue", Name: "gpu-bench-v1"}
	tariff := ref.Key{Namespace: "finance", Name: "tariff-a"}
	active := func(r Rates) []PriceBook {
		return []PriceBook{{Key: tariff, Generation: 3, Active: true, Mode: Currency, Rates: r}}
	}
	const from = "resolved from pricebook finance/tariff-a generation 3"
	const none = "offering catalogue/gpu-bench-v1: no active pricebook to resolve metered pricing"

	cases := map[string]struct {
		reason string
		terms  Terms
		books  []PriceBook
		want   want
	}{
		"FeeAndMeters": {
			reason: "Margins are applied and the fee period is canonicalized.",
			terms: Terms{
				Fee:   &Fee{Alignment: AlignDayBoundary, Period: "1", PriceMicros: 24000000},
				Items: []Item{{meter.GPUHour, factor(1200)}, {meter.RAMGbHour, plus(200)}},
			},
			books: active(Rates{FieldGPUHour: "1.80", FieldRAMGbHour: "0.004"}),
			want:  want{Price: Price{Units: []UnitPrice{{meter.GPUHour, 2160000}, {meter.RAMGbHour, 4200}}, FeePeriod: "1d", Origin: from}},
		},
		"Margins": {
			reason: "Markups, discounts, absolute margins and a zero factor are applied.",
			terms: Terms{Items: []Item{
				{meter.CPUHour, factor(1250)}, {meter.PVGbHour, factor(980)}, {meter.RAMGbHour, plus(150)}, {meter.GPUHour, factor(0)},
			}},
			books: active(Rates{FieldCPUHour: "0.025", FieldPVGbHour: "0.000121", FieldRAMGbHour: "0.0035", FieldGPUHour: "1.8"}),
			want: want{Price: Price{Units: []UnitPrice{
				{meter.CPUHour, 31250}, {meter.PVGbHour, 118}, {meter.RAMGbHour, 3650}, {meter.GPUHour, 0},
			}, Origin: from}},
		},
		"FeeOnly": {
			reason: "A fee needs no PriceBook, and Units is empty rather than nil.",
			terms:  Terms{Fee: &Fee{Alignment: AlignMonthBoundary, Period: "03", PriceMicros: 19000000}},
			want:   want{Price: Price{Units: []UnitPrice{}, FeePeriod: "3mo", Origin: "resolved without a pricebook"}},
		},
		"Free": {
			reason: "An Offering without a fee or meters resolves.",
			want:   want{Price: Price{Units: []UnitPrice{}, Origin: "resolved without a pricebook"}},
		},
		"NoBook": {
			reason: "Meters require an active PriceBook.",
			terms:  Terms{Items: items(meter.CPUHour)},
			want:   want{Failure: Failure{NoActivePricebook, none}},
		},
		"InactiveBook": {
			reason: "Inactive PriceBooks are ignored.",
			terms:  Terms{Items: items(meter.CPUHour)},
			books:  []PriceBook{{Key: tariff, Mode: Currency, Rates: Rates{FieldCPUHour: "1"}}},
			want:   want{Failure: Failure{NoActivePricebook, none}},
		},
		"ActivePercentBook": {
			reason: "Percent-mode PriceBooks are ignored.",
			terms:  Terms{Items: items(meter.CPUHour)},
			books:  []PriceBook{{Key: tariff, Active: true, Mode: "percent", Rates: Rates{FieldCPUHour: "1"}}},
			want:   want{Failure: Failure{NoActivePricebook, none}},
		},
		"TwoActiveBooks": {
			reason: "Neither of two active PriceBooks is used.",
			terms:  Terms{Items: items(meter.CPUHour)},
			books:  append(active(Rates{FieldCPUHour: "1"}), PriceBook{Active: true, Mode: Currency, Rates: Rates{FieldCPUHour: "2"}}),
			want:   want{Failure: Failure{NoActivePricebook, none}},
		},
		"NeededRateDoesNotParse": {
			reason: "The message names the meter and the value.",
			terms:  Terms{Items: items(meter.NetworkGb)},
			books:  active(Rates{FieldNetworkGiB: "9223372036855"}),
			want: want{Failure: Failure{
				PricebookParseFailed,
				`meter "networkGb": pricebook finance/tariff-a: rate "networkGiB" ("9223372036855"): larger than 9223372036854.775807`,
			}},
		},
		"OtherRateDoesNotParse": {
			reason: "An invalid rate fails resolution even if no meter uses it.",
			terms:  Terms{Items: items(meter.CPUHour)},
			books:  active(Rates{FieldCPUHour: "1", FieldSpotCPUHour: "x"}),
			want:   want{Failure: Failure{PricebookParseFailed, `pricebook finance/tariff-a: rate "spotCPUHour" ("x"): not a decimal number`}},
		},
		"NoRates": {
			reason: "A PriceBook without a rates block is invalid.",
			terms:  Terms{Items: items(meter.CPUHour)},
			books:  []PriceBook{{Key: tariff, Active: true, Mode: Currency}},
			want:   want{Failure: Failure{PricebookParseFailed, "pricebook finance/tariff-a: rates must be set when valuationMode is currency"}},
		},
		"UnsetRate": {
			reason: "A rate that is not set would publish the bare margin.",
			terms:  Terms{Items: []Item{{meter.GPUHour, plus(200)}}},
			books:  active(Rates{FieldCPUHour: "1"}),
			want:   want{Failure: Failure{PricebookParseFailed, `rate "gpuHour" is unset on pricebook finance/tariff-a`}},
		},
		"ZeroRate": {
			reason: "An explicit zero resolves normally.",
			terms:  Terms{Items: []Item{{meter.GPUHour, plus(200)}}},
			books:  active(Rates{FieldGPUHour: "0"}),
			want:   want{Price: Price{Units: []UnitPrice{{meter.GPUHour, 200}}, Origin: from}},
		},
		"MeterSubscription": {
			reason: "The subscription meter publishes the fee and ignores its margin.",
			terms: Terms{
				Fee:   &Fee{Alignment: AlignActivatedAt, Period: "90m", PriceMicros: 5},
				Items: []Item{{meter.Subscription, factor(2000)}},
			},
			books: active(Rates{}),
			want:  want{Price: Price{Units: []UnitPrice{{meter.Subscription, 5}}, FeePeriod: "90m", Origin: from}},
		},
		"MeterSubscriptionWithoutFee": {
			reason: "Without a fee, the subscription meter is zero.",
			terms:  Terms{Items: items(meter.Subscription)},
			books:  active(Rates{}),
			want:   want{Price: Price{Units: []UnitPrice{{meter.Subscription, 0}}, Origin: from}},
		},
		"DuplicateMeter": {
			reason: "Two entries of one meter would write one charge row.",
			terms:  Terms{Items: items(meter.CPUHour, meter.GPUHour, meter.CPUHour)},
			books:  active(Rates{FieldCPUHour: "1", FieldGPUHour: "1"}),
			want:   want{Failure: Failure{ValidationError, `duplicate meter "cpuHour" in resourcePricing`}},
		},
		"PriceTooLarge": {
			reason: "An overflow fails resolution.",
			terms:  Terms{Items: []Item{{meter.CPUHour, factor(1001)}}},
			books:  active(Rates{FieldCPUHour: "9223372036854.775807"}),
			want: want{Failure: Failure{
				ValidationError,
				`meter "cpuHour": 9232595408891630582 micros: amount does not fit 64 bits of micros`,
			}},
		},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			tc.terms.Offering = offering
			var got want
			got.Price, got.Failure = Resolve(tc.terms, tc.books)
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s\nResolve(...): -want +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func TestPriceChanged(t *testing.T) {
	terms := Terms{Items: items(meter.CPUHour)}
	published := []UnitPrice{{meter.CPUHour, 25000}}
	book := func(cpu string) []PriceBook {
		return []PriceBook{{Active: true, Mode: Currency, Rates: Rates{FieldCPUHour: cpu}}}
	}

	cases := map[string]struct {
		reason string
		books  []PriceBook
		want   bool
	}{
		"Same":        {reason: "The rates still give the published price.", books: book("0.0250")},
		"HigherRate":  {reason: "Charges use the newer rate.", books: book("0.026"), want: true},
		"BookGone":    {reason: "A missing PriceBook is not a price change."},
		"InvalidRate": {reason: "An invalid PriceBook is not a price change.", books: book("x")},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, PriceChanged(published, nil, terms, tc.books)); diff != "" {
				t.Errorf("%s\nPriceChanged(...): -want +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestOrigin checks that the origin can be parsed from every message format.
func TestOrigin(t *testing.T) {
	const from = "resolved from pricebook finance/tariff-a generation 12"

	cases := map[string]struct {
		reason  string
		message string
		want    string
	}{
		"Published":               {reason: "The plain message is the origin.", message: PublishedMessage(from, false), want: from},
		"RatesChanged":            {reason: "The note about newer rates is not part of the origin.", message: PublishedMessage(from, true), want: from},
		"Blocked":                 {reason: "The message of a blocked Offering keeps the origin.", message: BlockedMessage("required offering a/b not found", from), want: from},
		"BlockedBeforePublishing": {reason: "There is no origin before a price is published.", message: BlockedMessage("required offering a/b not found", "")},
		"NoBook":                  {reason: "A fee has an origin too.", message: PublishedMessage("resolved without a pricebook", false), want: "resolved without a pricebook"},
		"Unknown":                 {reason: "Unrelated text has no origin.", message: "resolved"},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, ParseOrigin(tc.message)); diff != "" {
				t.Errorf("%s\nParseOrigin(%q): -want +got:\n%s", tc.reason, tc.message, diff)
			}
		})
	}
}

func TestCanonicalPeriod(t *testing.T) {
	cases := map[string]struct {
		reason    string
		alignment string
		periods   []string
		want      string
	}{
		"Hour":        {reason: "The unit is added once.", alignment: AlignHourBoundary, periods: []string{"1", "1h", "01"}, want: "1h"},
		"Day":         {reason: "The unit is added once.", alignment: AlignDayBoundary, periods: []string{"7", "7d", "007d"}, want: "7d"},
		"Month":       {reason: "The unit is added once.", alignment: AlignMonthBoundary, periods: []string{"3", "3mo", "03"}, want: "3mo"},
		"ActivatedAt": {reason: "The unit is not converted.", alignment: AlignActivatedAt, periods: []string{"90m", "090m"}, want: "90m"},
		"Seconds":     {reason: "The unit is not converted.", alignment: AlignActivatedAt, periods: []string{"3600s"}, want: "3600s"},
		"TenDays":     {reason: "Only leading zeros are removed.", alignment: AlignDayBoundary, periods: []string{"10", "010d"}, want: "10d"},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			for _, p := range tc.periods {
				if diff := cmp.Diff(tc.want, CanonicalPeriod(tc.alignment, p)); diff != "" {
					t.Errorf("%s\nCanonicalPeriod(%q, %q): -want +got:\n%s", tc.reason, tc.alignment, p, diff)
				}
				if diff := cmp.Diff(tc.want, CanonicalPeriod(tc.alignment, tc.want)); diff != "" {
					t.Errorf("CanonicalPeriod(%q, %q) is not idempotent: -want +got:\n%s", tc.alignment, tc.want, diff)
				}
			}
		})
	}
}

func TestResolveWithOptionalRates(t *testing.T) {
	cpu, _ := FieldOf("cpuHour")
	books := []PriceBook{{Active: true, Mode: Currency, Rates: Rates{cpu: "0.031"}}}
	price, failure := Resolve(Terms{Items: items("gpuHour", "cpuHour"), OptionalRates: true}, books)
	if diff := cmp.Diff([]UnitPrice{{Meter: "cpuHour", Micros: 31000}}, price.Units); diff != "" || failure != (Failure{}) {
		t.Errorf("%v: -want, +got:\n%s", failure, diff)
	}
	if _, failure := Resolve(Terms{Items: items("gpuHour"), OptionalRates: true}, books); failure.Reason != PricebookParseFailed {
		t.Errorf("without any rate: got %v, want %s", failure, PricebookParseFailed)
	}
}
