package charge

import (
	"math/big"
	"testing"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
)

func TestShortfallPrice(t *testing.T) {
	rates := pricing.CustomRates{
		{Meter: "gpu", Class: "t4", Price: decimal.FromInt(1)},
		{Meter: "gpu", Class: "a100", Price: decimal.FromInt(4)},
		{Meter: "gpu", Class: "h100", Price: decimal.FromInt(10)},
		{Meter: "disk", Price: decimal.FromInt(99)},
	}
	peaks := Peaks{"t4": big.NewRat(6, 1), "a100": big.NewRat(2, 1)}
	for name, tc := range map[string]struct {
		class     string
		quantity  int64
		minutes   int
		peaks     Peaks
		want      int64
		unbounded bool
	}{
		"Quantity":               {class: "a100", quantity: 3, want: 12},
		"QuantityOfUnknownClass": {quantity: 3, want: 30},
		"Minutes":                {class: "a100", minutes: 30, peaks: peaks, want: 4},
		"MinutesOfAllClasses":    {minutes: 30, peaks: peaks, want: 7},
		"MinutesOfUnusedClass":   {class: "h100", minutes: 30, peaks: peaks, want: 40},
		"NoUsage":                {class: "t4", quantity: 1, minutes: 1, want: 1, unbounded: true},
		"NoRate":                 {class: "v100", quantity: 1, minutes: 1},
	} {
		got := Shortfall{Class: tc.class, Quantity: big.NewRat(tc.quantity, 1), UnknownMinutes: tc.minutes}.Price(Meter{Name: "gpu"}, rates, tc.peaks)
		if got.Exact().Cmp(big.NewRat(tc.want*1e6, 1)) != 0 || got.Unbounded != tc.unbounded {
			t.Errorf("%s: got %+v, want %d units and unbounded = %t", name, got, tc.want, tc.unbounded)
		}
	}
}
