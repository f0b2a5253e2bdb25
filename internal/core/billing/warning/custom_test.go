package warning

import (
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
)

func TestCustomAndScheduledRates(t *testing.T) {
	june := time.Date(2027, time.June, 1, 0, 0, 0, 0, time.UTC)
	may := june.Add(-time.Second)
	dated := func(base, later string) pricing.PriceBook {
		b := book(base)
		b.Scheduled = []pricing.Change{{From: june, Rates: pricing.Rates{pricing.FieldPVGbHour: later}}}
		return b
	}
	custom := func(name meter.Name, price string, perMonth bool) pricing.PriceBook {
		return pricing.PriceBook{Mode: pricing.Currency, Custom: []pricing.ListedRate{{Meter: name, Price: price, PerMonth: perMonth}}}
	}
	catalog := meter.Catalog{"calls": {Name: "calls", Kind: meter.Counter, Unit: "Requests"}, "cpu": {Name: "cpu", Kind: meter.Counter, Unit: "Core-Hours"}}
	corrected := custom("calls", "1", true)
	corrected.Scheduled = []pricing.Change{{From: june, Custom: custom("calls", "1", false).Custom}}
	run(t, map[string]testCase{
		"UnknownMeter":     {CustomRates(custom("call", "1", false), catalog, june), ReasonUnknownMeter, `"call"`},
		"MonthlyRequests":  {CustomRates(corrected, catalog, may), ReasonMonthlyCounterRate, "counts Requests"},
		"Corrected":        {got: CustomRates(corrected, catalog, june)},
		"MonthlyCoreHours": {got: CustomRates(custom("cpu", "1", true), catalog, june)},
		"Rounded":          {Rates(dated("1", "0.0000001")), ReasonRateRoundedToZero, "scheduled[0].rates.pvGbHour"},
		"TenfoldAhead":     {Schedule(dated("1", "10"), may), ReasonLargeRateChange, "2027-06-01T00:00:00Z"},
		"TenfoldPassed":    {got: Schedule(dated("1", "10"), june)},
		"PerOmitted":       {PricesChanged(custom("cpu", "1", true).Prices(), custom("cpu", "1", false).Prices()), ReasonLargeRateChange, "per month"},
		"FutureEdit":       {got: ScheduleEdited(dated("1", "2"), dated("3", "4"), may)},
		"PastEdit":         {ScheduleEdited(dated("1", "2"), dated("1", "3"), june), ReasonPastRatesChanged, "rerate"},
		"PastRemoved":      {ScheduleEdited(dated("1", "2"), book("2"), june), ReasonPastRatesChanged, "2027-06-01"},
		"Overridden":       {ScheduleEdited(dated("1", "2"), dated("3", "2"), june), ReasonRateOverridden, "rates.pvGbHour changed, but scheduled[0]"},
		"Declared":         {got: Quantities([]string{"disk", "disk"}, []string{"disk"})},
		"NotDeclared":      {Quantities(nil, []string{"disk"}), ReasonNoQuantity, "{meter: disk"},
		"NotOffered":       {Quantities([]string{"disk"}, nil), ReasonQuantityIgnored, "quantities[0]"},
	})
}
