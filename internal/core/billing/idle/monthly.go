package idle

import (
	"math/big"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// A Quantity is what one Subscription was charged for on one meter in a month.
type Quantity struct {
	UID     string
	Meter   meter.Name
	Units   *big.Rat
	Sharing bool // Its Offering sets shareIdle.
}

// Billed returns the sum of the quantities of a meter, shared or not.
func Billed(name meter.Name, quantities []Quantity) *big.Rat {
	sum := new(big.Rat)
	for _, q := range quantities {
		if q.Meter == name {
			sum.Add(sum, q.Units)
		}
	}
	return sum
}

// MonthlyShares returns the non-zero shares of statement format 1, which divided whole
// months: the idle cost × the quantity ÷ the larger of Measured and Billed, rounded down.
// It serves only to verify such statements. The only error is [money.ErrOverflow].
func MonthlyShares(pools []Pool, quantities []Quantity) ([]Share, error) {
	var shares []Share
	for _, p := range pools {
		total := p.Measured
		if p.Billed.Cmp(total) > 0 {
			total = p.Billed
		}
		if total.Sign() == 0 {
			continue
		}
		perUnit := new(big.Rat).Quo(big.NewRat(int64(p.Idle), 1), total)
		for _, q := range quantities {
			if !q.Sharing || q.Meter != p.Meter {
				continue
			}
			amount, err := money.Floor(new(big.Rat).Mul(perUnit, q.Units))
			if err != nil {
				return nil, err
			}
			if amount > 0 {
				shares = append(shares, Share{UID: q.UID, Meter: q.Meter, Currency: p.Currency, Amount: amount})
			}
		}
	}
	return shares, nil
}
