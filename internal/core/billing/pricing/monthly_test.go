package pricing

import (
	"testing"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

func TestUnitMonthsNeedHours(t *testing.T) {
	catalog := meter.Catalog{
		"calls": {Name: "calls", Kind: meter.Counter, Unit: "Requests"},
		"cpu":   {Name: "cpu", Kind: meter.Counter, Unit: "Core-Hours"},
		"seats": {Name: "seats", Kind: meter.Declared, Unit: "Seats"},
	}
	for name, want := range map[meter.Name]Reason{meter.PVGbHour: "", meter.NetworkGb: InvalidMonthlyTerms, "calls": InvalidMonthlyTerms, "cpu": "", "seats": ""} {
		terms := Terms{Monthly: []Tiered{{Meter: name, PerMonth: true}}}
		got := CheckCustom(terms, catalog, nil)
		if meter.Known(name) {
			got = terms.CheckMonthly()
		}
		if got.Reason != want {
			t.Errorf("%s: got %v, want %q", name, got, want)
		}
	}
}
