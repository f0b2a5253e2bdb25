package whatif

import (
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// Each file is keyed by a part of a warning that it must draw. On January 15, managed-web
// was charged for its fee and its meters.
func TestComputeWarnsAboutTheFile(t *testing.T) {
	db := billingtest.Released(t)
	withoutBook := func(file string) string { return strings.SplitN(file, "---", 2)[1] }
	err := db.Store.Read(t.Context(), store.Scope{}, func(s *store.Snapshot) error {
		for want, file := range map[string]string{
			"ShortFeePeriod (Offering catalogue/managed-web)": edited("1h", "1m"),
			"LargeDiscount":                     edited("1150", "15"),
			"TinyAmount":                        edited("300000000", "300"),
			"RateRoundedToZero (PriceBook)":     edited("0.00015", "0.0000004"),
			"from 0.031 EUR to 0.31 EUR":        edited("0.031", "0.31"),
			"CurrencyChanged":                   edited("EUR", "USD"),
			"the PriceBook prices usage in EUR": withoutBook(edited("250000", "250000, currency: USD")),
			"catalogue/managed-web replaces all pricing and has no meter cpuHour, so that usage becomes free": edited("- {name: cpuHour", "#"),
			"has no subscriptionFee, so the fee becomes free":                                                 edited("subscriptionFee", "#"),
		} {
			got, err := Compute(t.Context(), s, Request{Period: billingtest.Period("2027-01-15"), Prices: parse(t, file)})
			if err != nil || len(got.Warnings) == 0 || !strings.Contains(strings.Join(got.Warnings, "\n"), want) {
				t.Errorf("got %q, %v; want a warning with %q", got.Warnings, err, want)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestMonthlyRateSuitsACounterOfHours(t *testing.T) {
	prices := parse(t, `{apiVersion: finops.stakater.com/v1alpha1, kind: PriceBook, metadata: {name: tariff}, spec: {currency: EUR, valuationMode: currency,
  customRates: [{meter: calls, price: "1", per: Month}, {meter: cpu, price: "1", per: Month}]}}`)
	got := prices.reviewMeters(meter.Catalog{
		"calls": {Name: "calls", Kind: meter.Counter, Unit: "Calls"},
		"cpu":   {Name: "cpu", Kind: meter.Counter, Unit: "CoreHours"},
	})
	if len(got) != 1 || !strings.HasPrefix(got[0], "calls is a Counter") {
		t.Errorf("got %q, want one warning about calls", got)
	}
}
