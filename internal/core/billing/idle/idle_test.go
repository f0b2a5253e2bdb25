package idle

import (
	"fmt"
	"math/big"
	"math/rand/v2"
	"strconv"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/testkit/reference"
)

func rat(text string) *big.Rat {
	r, _ := new(big.Rat).SetString(text)
	return r
}

// divide returns the share of each quantity. Those from index sharing on do not share.
func divide(t *testing.T, cost money.Micros, measured string, billed []string, sharing int) []money.Micros {
	t.Helper()
	quantities := make([]Quantity, 0, len(billed)+1)
	for i, units := range billed {
		quantities = append(quantities, Quantity{UID: strconv.Itoa(i), Meter: meter.CPUHour, Units: rat(units), Sharing: i < sharing})
	}
	quantities = append(quantities, Quantity{Meter: meter.RAMGbHour, Units: rat("1000"), Sharing: true}) // Must not count.
	pool := Pool{Meter: meter.CPUHour, Currency: "EUR", Idle: cost, Measured: rat(measured), Billed: Billed(meter.CPUHour, quantities)}
	shares, err := MonthlyShares([]Pool{pool}, quantities)
	if err != nil {
		t.Fatal(err)
	}
	amounts := make([]money.Micros, len(billed))
	for _, s := range shares {
		i, _ := strconv.Atoi(s.UID)
		amounts[i] += s.Amount
	}
	return amounts
}

func TestMonthlyShares(t *testing.T) {
	for name, tc := range map[string]struct {
		reason   string
		measured string
		billed   []string
		sharing  int
		want     []money.Micros
	}{
		"PartlyBilled":   {"The platform bears the part of unbilled usage.", "100", []string{"30", "20"}, 2, []money.Micros{3_000_000, 2_000_000}},
		"BilledExceeds":  {"Requests or overlaps raise the divisor.", "100", []string{"150", "50"}, 2, []money.Micros{7_500_000, 2_500_000}},
		"OtherOffering":  {"An Offering without shareIdle still counts in the divisor.", "100", []string{"150", "50"}, 1, []money.Micros{7_500_000, 0}},
		"RoundedDown":    {"The remaining micro is not billed.", "3", []string{"1", "1", "1"}, 3, []money.Micros{3_333_333, 3_333_333, 3_333_333}},
		"NothingCounted": {"Without any quantity there is no share.", "0", []string{"0"}, 1, []money.Micros{0}},
	} {
		if diff := cmp.Diff(tc.want, divide(t, 10_000_000, tc.measured, tc.billed, tc.sharing)); diff != "" {
			t.Errorf("%s: %s\n-want, +got:\n%s", name, tc.reason, diff)
		}
	}
}

func TestMonthlySharesAgreeWithReferenceAndNeverExceedTheCost(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	quantity := func() string { return fmt.Sprintf("%d.%012d", r.Int64N(1+r.Int64N(1000)), r.Int64N(1e12)*r.Int64N(2)) }
	for n := range 5000 {
		cost, measured, billed := r.Int64()>>r.IntN(63), quantity(), make([]string, 1+r.IntN(6))
		for i := range billed {
			billed[i] = quantity()
		}
		rest := cost
		for i, got := range divide(t, money.Micros(cost), measured, billed, len(billed)) {
			if rest -= int64(got); rest < 0 || int64(got) != reference.IdleShare(cost, billed[i], measured, billed) {
				t.Fatalf("case %d: share %d of %d micros by %v and %s is %d, leaving %d", n, i, cost, billed, measured, got, rest)
			}
		}
	}
}

func TestNewCosts(t *testing.T) {
	number := func(text string) decimal.Decimal {
		d, err := decimal.Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		return d
	}
	got, err := NewCosts(map[meter.Name]decimal.Decimal{meter.CPUHour: number("-0.07824"), meter.GPUHour: number("0.95"), meter.RAMGbHour: number("0.4114799")})
	if diff := cmp.Diff(Costs{meter.CPUHour: 0, meter.GPUHour: 950_000, meter.RAMGbHour: 411_479}, got); err != nil || diff != "" {
		t.Errorf("error %v; -want, +got:\n%s", err, diff)
	}
	for _, text := range []string{"1000000000.000001", "1e25"} {
		if got, err := NewCosts(map[meter.Name]decimal.Decimal{meter.CPUHour: number("1"), meter.GPUHour: number(text), meter.RAMGbHour: number("1")}); err == nil {
			t.Errorf("%s is accepted as %v", text, got)
		}
	}
}
