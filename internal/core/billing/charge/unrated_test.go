package charge

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// TestUnrated checks which meters are reported as having usage but no rate. The
// Offering charges for CPU and memory, but PriceBook 1 only has a CPU rate. The
// first argument of used is the PriceBook's ID, or 0 for none.
func TestUnrated(t *testing.T) {
	books := PriceBooks{1: {ID: 1, Currency: "EUR", Rates: Rates{meter.CPUHour: 0}}}
	cores := map[meter.Name]string{meter.CPUHour: "1"}
	memory := map[meter.Name]string{meter.RAMGbHour: "1"}
	bill := NewCalculator(Terms{Meters: []Meter{{Name: meter.CPUHour}, {Name: meter.RAMGbHour, Margin: money.Margin{}}}}, since("2026-04-01T09:00:00Z"), true)
	cases := map[string]struct {
		reason string
		bill   Calculator
		usage  []Usage
		want   []meter.Name
	}{
		"Rated":       {"An explicit zero counts as a rate.", bill, used(1, 3600, 1, cores), nil},
		"NoRate":      {"The PriceBook has no memory rate.", bill, used(1, 3600, 1, memory), []meter.Name{meter.RAMGbHour}},
		"NoBook":      {"The allocation has no PriceBook.", bill, used(0, 3600, 1, cores), []meter.Name{meter.CPUHour}},
		"NothingUsed": {"Zero usage needs no rate.", bill, used(0, 3600, 1, nil), nil},
		"FeeOnly":     {"A bill without meters needs no rates.", NewCalculator(hourly, since("2026-04-01T09:00:00Z"), true), used(0, 3600, 1, cores), nil},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, tc.bill.Unrated(tc.usage, books)); diff != "" {
				t.Errorf("%s\nUnrated(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}
