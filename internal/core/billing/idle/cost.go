package idle

import (
	"fmt"
	"math/big"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
)

// Meters returns the meters that have idle cost.
func Meters() []pricing.Meter {
	return []pricing.Meter{pricing.MeterCPUHour, pricing.MeterGPUHour, pricing.MeterRAMGbHour}
}

// Costs are the idle costs of one hour, by meter.
type Costs map[pricing.Meter]money.Micros

// NewCosts converts OpenCost's costs, in currency units, and rounds them down. A negative
// cost, which overcommitted nodes produce, counts as zero. It returns an error for a cost
// above [charge.DefaultMaxAmount].
func NewCosts(cpu, gpu, ram decimal.Decimal) (Costs, error) {
	costs := Costs{}
	for i, reported := range []decimal.Decimal{cpu, gpu, ram} {
		meter := Meters()[i]
		if costs[meter] = 0; reported.Sign() < 0 {
			continue
		}
		amount, err := money.Floor(new(big.Rat).Mul(reported.Rat(), big.NewRat(money.PerUnit, 1)))
		if err != nil || amount > charge.DefaultMaxAmount {
			return nil, fmt.Errorf("the idle cost %s of %s is implausible", reported, meter)
		}
		costs[meter] = amount
	}
	return costs, nil
}
