package focus

import (
	"math"
	"math/big"
	"slices"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

func TestColumns(t *testing.T) {
	// FOCUS 1.2 defines 57 columns, and three are custom.
	cases := map[Version]struct {
		count      int
		has, lacks []string
	}{
		V12: {60, []string{"ProviderName", "PublisherName"}, []string{"HostProviderName", "ServiceProviderName", "InvoiceDetailId"}},
		V13: {62, []string{"ProviderName", "PublisherName", "HostProviderName", "ServiceProviderName"}, []string{"InvoiceDetailId"}},
		V14: {61, []string{"HostProviderName", "ServiceProviderName", "InvoiceDetailId"}, []string{"ProviderName", "PublisherName"}},
	}
	for _, version := range Versions() {
		var names []string
		for _, c := range version.Columns() {
			names = append(names, c.Name)
		}
		tc := cases[version]
		if len(names) != tc.count || !slices.IsSorted(names) {
			t.Errorf("%s: got %d columns, want %d in sorted order: %v", version, len(names), tc.count, names)
		}
		for _, name := range slices.Concat(tc.has, tc.lacks) {
			if got, want := slices.Contains(names, name), slices.Contains(tc.has, name); got != want {
				t.Errorf("%s has %s: got %t, want %t", version, name, got, want)
			}
		}
	}
}

// TestRows checks selected columns of each kind of row in February's export. Input
// amounts are millionths of the currency, and a quantity of 1e12 is one unit.
func TestRows(t *testing.T) {
	january := time.Date(2027, time.January, 1, 0, 0, 0, 0, time.UTC)
	february := january.AddDate(0, 1, 0)
	d := NewDataset("prod", "Platform", bill.MonthOf(february))
	web := &Subscription{UID: "u1", Name: "web", Namespace: "acme", NamespaceUID: "n1", Offering: "catalogue/web", Tags: Tags(map[string]string{"team": "a&b", "app": "x"})}
	entry := func(month time.Time, meter meter.Name, amount money.Micros) Entry {
		return Entry{Subscription: web, Start: month, End: month.AddDate(0, 1, 0), Meter: meter, Currency: "EUR", Amount: amount, Statement: "prod-000007", Line: 3}
	}
	adjustment := func(month time.Time, kind string, meter meter.Name) Row {
		return d.Adjustment(&Adjustment{Entry: entry(month, meter, -1_500_000), Kind: bill.Kind(kind), Reason: "outage"})
	}
	type values = map[string]string
	cases := map[string]struct {
		row  Row
		want values
	}{
		// 1.875 core hours at 0.03565; the charge is floored to the micro.
		"Usage": {d.Charge(&Charge{Entry: entry(february, "cpuHour", 66_843), OfferingUID: "o1", UnitPrice: 35_650, Quantity: big.NewInt(1.875e12)}), values{
			"PricingQuantity": "1.875000000000", "ListUnitPrice": "0.035650", "ListCost": "0.066843750000000000", "BilledCost": "0.066843",
			"ConsumedUnit": "Core-Hours", "ChargeCategory": "Usage", "ChargeClass": "", "SkuPriceId": "o1/cpuHour", "BillingAccountId": "prod/acme/n1",
			"Tags": `{"app":"x","team":"a&b"}`, "InvoiceDetailId": "3", "HostProviderName": "Platform", "BillingPeriodEnd": "2027-03-01T00:00:00Z",
		}},
		// 40 minutes of an hourly fee of 0.40.
		"ProratedFee": {d.Charge(&Charge{Entry: entry(february, "subscription", 266_666), UnitPrice: 400_000, Quantity: big.NewInt(1e12)}), values{
			"PricingQuantity": "0.666665000000", "ListCost": "0.266666000000000000", "ConsumedQuantity": "", "ChargeCategory": "Purchase", "ChargeFrequency": "Recurring",
		}},
		"FreeFee": {d.Charge(&Charge{Entry: entry(february, "subscription", 0), Quantity: big.NewInt(24e12)}), values{
			"PricingQuantity": "24.000000000000", "ListCost": "0.000000000000000000", "ListUnitPrice": "0.000000",
		}},
		"LateProvisionalCharge": {d.Charge(&Charge{Entry: entry(january, "gpuHour", 1), UnitPrice: 1, Quantity: big.NewInt(1e12), Provisional: true}), values{
			"ChargeClass": "Correction", "PricingUnit": "GPU-Hours", "x_Provisional": "true",
		}},
		"Credit": {adjustment(january, "credit", "cpuHour"), values{
			"ChargeCategory": "Credit", "ChargeClass": "Correction", "ChargeDescription": "credit: outage", "ChargeFrequency": "One-Time",
			"BilledCost": "-1.500000", "ListCost": "-1.500000000000000000", "ListUnitPrice": "", "SkuMeter": "", "PricingCategory": "",
		}},
		"CorrectionOfUsage":      {adjustment(january, "rerate", "cpuHour"), values{"ChargeCategory": "Usage", "ChargeClass": "Correction"}},
		"CorrectionOfFee":        {adjustment(january, "correction", "subscription"), values{"ChargeCategory": "Purchase"}},
		"CorrectionWithoutMeter": {adjustment(january, "correction", ""), values{"ChargeCategory": "Adjustment", "ChargeClass": "Correction"}},
		"CorrectionInSameMonth":  {adjustment(february, "correction", "cpuHour"), values{"ChargeCategory": "Adjustment", "ChargeClass": ""}},
		"RoundingOfLateLine": {d.Rounding(new(entry(january, "cpuHour", -160))), values{
			"ChargeCategory": "Adjustment", "ChargeClass": "", "Tags": "", "BilledCost": "-0.000160", "ChargePeriodStart": "2027-01-01T00:00:00Z",
		}},
		"SmallestAmount": {d.Rounding(new(entry(january, "", math.MinInt64))), values{
			"BilledCost": "-9223372036854.775808", "ListCost": "-9223372036854.775808000000000000",
		}},
	}
	for name, tc := range cases {
		got := values{}
		for _, c := range columns {
			got[c.Name] = c.Value(&tc.row)
		}
		for column, want := range tc.want {
			if value, ok := got[column]; !ok || value != want {
				t.Errorf("%s: %s = %q, want %q", name, column, value, want)
			}
		}
	}
}
