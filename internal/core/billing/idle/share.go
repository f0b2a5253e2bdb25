package idle

import (
	"math/big"
	"regexp"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

const idPrefix = "idle:"

var idPattern = regexp.MustCompile(`^` + idPrefix + `\d{4}-\d{2}$`)

// ID returns the id of the adjustments that hold a month's shares, such as idle:2027-01.
// Users cannot choose an id with a colon.
func ID(month bill.Period) string { return idPrefix + month.String() }

// IsID reports whether id has the form of [ID].
func IsID(id string) bool { return idPattern.MatchString(id) }

// A Pool is one month's idle cost of a meter in one currency.
type Pool struct {
	Meter    meter.Name
	Currency string
	Idle     money.Micros

	// Measured is the cluster's usage in the month, and Billed the quantity charged to all
	// Subscriptions. Billed is larger if requests are charged or usage sources overlap.
	Measured, Billed *big.Rat
}

// A Quantity is what one Subscription was charged for on one meter in a month.
type Quantity struct {
	UID       string
	VersionID int64 // The newest Subscription version that the charges name.
	Meter     meter.Name
	Units     *big.Rat
	Sharing   bool // Its Offering sets shareIdle.
}

// A Share is the part of a pool that one Subscription pays.
type Share struct {
	Quantity

	Currency string
	Amount   money.Micros
}

// AnySharing reports whether any of the quantities pays for idle cost.
func AnySharing(quantities []Quantity) bool {
	return slices.ContainsFunc(quantities, func(q Quantity) bool { return q.Sharing })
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

// Shares returns the non-zero shares of the pool, in the order of quantities: the idle
// cost × the quantity ÷ the larger of Measured and Billed, rounded down. The only error is
// [money.ErrOverflow], which requires a quantity above Billed.
func (p Pool) Shares(quantities []Quantity) ([]Share, error) {
	total := p.Measured
	if p.Billed.Cmp(total) > 0 {
		total = p.Billed
	}
	if total.Sign() == 0 {
		return nil, nil
	}
	perUnit := new(big.Rat).Quo(big.NewRat(int64(p.Idle), 1), total)
	var shares []Share
	for _, q := range quantities {
		if !q.Sharing || q.Meter != p.Meter {
			continue
		}
		amount, err := money.Floor(new(big.Rat).Mul(perUnit, q.Units))
		if err != nil {
			return nil, err
		}
		if amount > 0 {
			shares = append(shares, Share{Quantity: q, Currency: p.Currency, Amount: amount})
		}
	}
	return shares, nil
}

// Shares returns the shares of all pools.
func Shares(pools []Pool, quantities []Quantity) ([]Share, error) {
	var all []Share
	for _, p := range pools {
		shares, err := p.Shares(quantities)
		if err != nil {
			return nil, err
		}
		all = append(all, shares...)
	}
	return all, nil
}
