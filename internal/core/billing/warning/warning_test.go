package warning

import (
	"slices"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
)

// A testCase expects one warning that contains text, or none if reason is empty.
type testCase struct {
	got    []Warning
	reason Reason
	text   string
}

func run(t *testing.T, cases map[string]testCase) {
	for name, tc := range cases {
		if tc.reason == "" && len(tc.got) == 0 {
			continue
		}
		if len(tc.got) != 1 || tc.got[0].Reason != tc.reason || !strings.Contains(tc.got[0].Message, tc.text) {
			t.Errorf("%s: got %q, want reason %q with %q", name, tc.got, tc.reason, tc.text)
		}
	}
}

func TestSources(t *testing.T) {
	source := func(kind, name, namespace string) []Warning { return Sources([]Source{{kind, name, namespace}}) }
	run(t, map[string]testCase{
		"Valid":        {got: source("Deployment", "web.v2", "shop")},
		"LongestNames": {got: source("", strings.Repeat("a", 253), strings.Repeat("a", 63))},
		"Idle":         {got: source("", "", "__idle__")},
		"Ignored":      {got: source("Pod", "", "")},
		"UpperCase":    {source("", "", "Shop"), ReasonInvalidUsageSource, `usageSources[0].namespace "Shop"`},
		"Wildcard":     {source("", "", "shop*"), ReasonInvalidUsageSource, `"shop*"`},
		"Dot":          {source("", "", "a.b"), ReasonInvalidUsageSource, `"a.b"`},
		"Newline":      {source("", "", "shop\n"), ReasonInvalidUsageSource, `"shop\n"`},
		"TooLong":      {source("", strings.Repeat("a", 254), "shop"), ReasonInvalidUsageSource, `a…"`},
		"KindInName":   {source("", "deployment/web", "shop"), ReasonInvalidUsageSource, `.name "deployment/web"`},
		"NoNamespace":  {source("Deployment", "web", ""), ReasonUsageSourceAllNamespaces, "all namespaces"},
		"KindOnly":     {source("Deployment", "", ""), ReasonUsageSourceAllNamespaces, "all namespaces"},
	})
}

// TestOverlapsAgreesWithBilling checks that two sources are reported as
// overlapping exactly if billing would select a common workload.
func TestOverlapsAgreesWithBilling(t *testing.T) {
	var sources []Source
	var workloads []charge.Workload
	for _, kind := range []string{"", "Pod", "Deployment", "Job", "CronJob"} {
		for _, name := range []string{"", "web", "db"} {
			for _, ns := range []string{"", "shop", "blog", "__idle__"} {
				sources = append(sources, Source{kind, name, ns})
				if kind == "Pod" {
					workloads = append(workloads, charge.Workload{Namespace: ns, Pod: name})
				} else {
					workloads = append(workloads, charge.Workload{Namespace: ns, ControllerKind: strings.ToLower(kind), Controller: name})
				}
			}
		}
	}
	selects := func(s Source, w charge.Workload) bool {
		return charge.Source{Kind: s.ResourceType, Name: s.Name, Namespace: s.Namespace}.Selects(w)
	}
	for _, a := range sources {
		for _, b := range sources {
			want := slices.ContainsFunc(workloads, func(w charge.Workload) bool { return selects(a, w) && selects(b, w) })
			if got := a.Overlaps(b); got != want {
				t.Errorf("%s.Overlaps(%s) = %t, want %t", a, b, got, want)
			}
		}
	}
}

func TestEdits(t *testing.T) {
	shop, blog := Source{Namespace: "shop"}, Source{Namespace: "blog"}
	target := func(name string) *gate.Target {
		return &gate.Target{APIVersion: "apps/v1", Kind: "Deployment", Namespace: "shop", Name: name}
	}
	run(t, map[string]testCase{
		"Reordered":     {got: SourcesChanged([]Source{shop, blog}, []Source{blog, shop, shop})},
		"Replaced":      {SourcesChanged([]Source{shop}, []Source{blog}), ReasonUsageSourcesChanged, `removed {namespace: "shop"}; added {namespace: "blog"}`},
		"NoTarget":      {got: TargetChanged(nil, nil)},
		"SameTarget":    {got: TargetChanged(target("web"), target("web"))},
		"TargetAdded":   {TargetChanged(nil, target("web")), ReasonTargetChanged, `from none to "apps/v1 Deployment shop/web"`},
		"TargetRenamed": {TargetChanged(target("web"), target("db")), ReasonTargetChanged, "permanently"},
		"TargetRemoved": {TargetChanged(target("web"), nil), ReasonTargetChanged, "no longer stops billing"},
	})
}

func book(rate string) pricing.PriceBook {
	return pricing.PriceBook{Active: true, Mode: pricing.Currency, Currency: "EUR", Rates: pricing.Rates{pricing.FieldPVGbHour: rate}}
}

// TestOffering uses a fee of 500.00, which is 720,000.00 a day if charged every
// minute. Factors are in thousandths: on a rate of 55 micros, 1015 gives 55.8 and
// rounds back to 55, while 1019 gives 56.
func TestOffering(t *testing.T) {
	fee := func(alignment, period, currency string, items ...pricing.Item) []Warning {
		f := &pricing.Fee{Alignment: alignment, Period: period, PriceMicros: 500_000_000, Currency: currency}
		return Offering(pricing.Terms{Fee: f, Items: items}, []pricing.PriceBook{book("1")})
	}
	storage := pricing.Item{Meter: meter.PVGbHour}
	factor := func(f int64, rate string) []Warning {
		item := pricing.Item{Meter: storage.Meter, Margin: money.Margin{FactorMilli: &f}}
		return Offering(pricing.Terms{Items: []pricing.Item{item}}, []pricing.PriceBook{book(rate)})
	}
	run(t, map[string]testCase{
		"Minute":        {fee("ActivatedAt", "1m", ""), ReasonShortFeePeriod, "500.00 costs 720000.00 per day"},
		"AlmostAnHour":  {fee("ActivatedAt", "3599s", ""), ReasonShortFeePeriod, "12003.33426 per day"},
		"Hour":          {got: fee("ActivatedAt", "60m", "")},
		"Month":         {got: fee("MonthBoundary", "1mo", "", storage)},
		"PinnedFeeOnly": {got: fee("HourBoundary", "1", "USD")},
		"PinnedSame":    {got: fee("HourBoundary", "1", "EUR", storage)},
		"PinnedOther":   {fee("HourBoundary", "1", "USD", storage), ReasonFeeCurrencyMismatch, "usage in EUR"},
		"Free":          {got: factor(0, "0.031")},
		"Percent":       {factor(15, "0.031"), ReasonLargeDiscount, "98.5%"},
		"Factor199":     {factor(199, ""), ReasonLargeDiscount, "80.1%"},
		"Factor200":     {got: factor(200, "0.031")},
		"Neutral":       {got: factor(1000, "0.031")},
		"ZeroRate":      {got: factor(1150, "0")},
		"MarginLost":    {factor(1015, "0.00005479452"), ReasonMarginLostToRounding, "55 micros"},
		"MarginKept":    {got: factor(1019, "0.00005479452")},
		"PriceZero":     {factor(900, "0.000001"), ReasonRateRoundedToZero, "down to 0"},
	})
}

func TestPriceBook(t *testing.T) {
	change := func(from, to string) []Warning {
		return PricesChanged(book(from).Prices(), book(to).Prices())
	}
	marker := func(v string) map[string]string { return map[string]string{"active": v} }
	run(t, map[string]testCase{
		"RoundedToZero":      {Rates(book("0.0000004")), ReasonRateRoundedToZero, `rates.pvGbHour "0.0000004"`},
		"RoundedUp":          {Rates(book("0.0000005")), ReasonRateRounded, "charged as 0.000001, which is 100% more"},
		"LosesDigits":        {Rates(book("0.003515625")), ReasonRateRounded, `rates.pvGbHour "0.003515625" is charged as 0.003516, which is 0.011% more`},
		"RoundedDown":        {Rates(book("0.0000544")), ReasonRateRounded, "0.735% less"},
		"TinyError":          {Rates(book("10.0000001")), ReasonRateRounded, "under 0.001% less"},
		"TrailingZeros":      {got: Rates(book("0.03100000"))},
		"DuplicateMeter":     {Offering(pricing.Terms{Items: []pricing.Item{{Meter: "cpuHour"}, {Meter: "cpuHour"}}}, nil), ReasonDuplicateMeter, "basis: Max"},
		"Zero":               {got: Rates(book("0.00000000"))},
		"Tenfold":            {change("0.031", "0.31"), ReasonLargeRateChange, "from 0.031 EUR to 0.31 EUR"},
		"Tenth":              {change("0.31", "0.031"), ReasonLargeRateChange, "from 0.31 EUR to 0.031 EUR"},
		"AlmostTenfold":      {got: change("0.031", "0.309999")},
		"NoOverflow":         {got: change("9000000000000", "9000000000001")},
		"Added":              {got: change("", "31")},
		"Removed":            {change("31", ""), ReasonLargeRateChange, "to unset"},
		"ToZero":             {change("31", "0"), ReasonLargeRateChange, "to 0.00 EUR"},
		"StillZero":          {got: change("0", "0")},
		"Unparsable":         {got: change("31", "99999999999999999999")},
		"Currency":           {PricesChanged(pricing.Prices{Currency: "USD"}, pricing.Prices{Currency: "JPY"}), ReasonCurrencyChanged, "from USD to JPY"},
		"AnnotationValue":    {ActiveMarker("active", marker("True"), nil), ReasonActiveMarkerIgnored, `"True" is ignored`},
		"Label":              {ActiveMarker("active", nil, marker("true")), ReasonActiveMarkerIgnored, "label active is ignored"},
		"LabelAndAnnotation": {got: ActiveMarker("active", marker("true"), marker("true"))},
		"False":              {got: ActiveMarker("active", marker("false"), marker("false"))},
	})
}

func TestLimitKeepsEveryReason(t *testing.T) {
	got := Limit(Sources(append(slices.Repeat([]Source{{Namespace: "Shop"}}, 100), Source{Name: "web"})))
	if len(got) != 6 || !strings.HasSuffix(got[4].Message, "(and 95 more)") || got[5].Reason != ReasonUsageSourceAllNamespaces {
		t.Errorf("got %q", got)
	}
}

func TestIdleWithoutMeter(t *testing.T) {
	sharing := func(meter meter.Name) []Warning {
		return Offering(pricing.Terms{ShareIdle: true, Items: []pricing.Item{{Meter: meter}}}, nil)
	}
	run(t, map[string]testCase{
		"Memory":  {got: sharing(meter.RAMGbHour)},
		"Volumes": {sharing(meter.PVGbHour), ReasonIdleWithoutMeter, "shareIdle has no effect"},
	})
}

// An hourly fee reaches a cent a day at 417 micros: 24 x 416 is 9984.
func TestTinyAmounts(t *testing.T) {
	fee := func(alignment, period string, price money.Micros) []Warning {
		return Offering(pricing.Terms{Fee: &pricing.Fee{Alignment: alignment, Period: period, PriceMicros: price}}, nil)
	}
	margin := func(micros int64, rate string) []Warning {
		item := pricing.Item{Meter: meter.PVGbHour, Margin: money.Margin{AbsoluteMicros: &micros}}
		return Offering(pricing.Terms{Items: []pricing.Item{item}}, []pricing.PriceBook{book(rate)})
	}
	run(t, map[string]testCase{
		"Budget":         {Budget(400), ReasonTinyAmount, "budget.amountMicros 400 is only 0.0004; the unit is millionths, so write 400.00 as 400000000"},
		"BudgetOfACent":  {got: Budget(10000)},
		"Monthly":        {fee("MonthBoundary", "1", 9999), ReasonTinyAmount, "0.009999 per 1mo"},
		"MonthlyCent":    {got: fee("MonthBoundary", "1", 10000)},
		"Hourly":         {fee("ActivatedAt", "1h", 416), ReasonTinyAmount, "priceMicros 416"},
		"HourlyAddsUp":   {got: fee("ActivatedAt", "1h", 417)},
		"Margin":         {margin(2, "2.50"), ReasonTinyAmount, "0.000002 on the pvGbHour rate of 2.50"},
		"MarginOfACent":  {got: margin(10000, "100")},
		"MarginLikeRate": {got: margin(2, "0.00015")},
		"NoMargin":       {got: margin(0, "2.50")},
		"NoRate":         {got: margin(2, "")},
	})
}
