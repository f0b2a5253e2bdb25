package contract

import (
	"fmt"
	"testing"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

func TestReachedTiers(t *testing.T) {
	steps := []Step{{UpTo: new(decimal.FromInt(10)), FactorMilli: 1000}, {UpTo: new(decimal.FromInt(20)), FactorMilli: 875}, {FactorMilli: 0}}
	for _, c := range []struct {
		mode     string
		quantity int64
		want     string // Lower and upper bound, quantity and percentage of each tier.
	}{
		{"Graduated", 0, "[]"},
		{"Graduated", 10, "[{0 10 10 100}]"},
		{"Graduated", 25, "[{0 10 10 100} {10 20 10 87.5} {20 0 5 0}]"},
		{"Volume", 20, "[{10 20 20 87.5}]"},
		{"Volume", 21, "[{20 0 21 0}]"},
	} {
		if got := fmt.Sprint(Tiers{Mode: c.mode, Steps: steps}.Reached(decimal.FromInt(c.quantity))); got != c.want {
			t.Errorf("%s %d: got %s, want %s", c.mode, c.quantity, got, c.want)
		}
	}
}
