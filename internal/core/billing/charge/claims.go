package charge

import (
	"math/big"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// Claims track, per meter, how much measured usage is attributed to a
// Subscription, so that unbilled usage can be reported. An allocation (one
// workload's usage in one hour) is claimed if any Subscription is billed for any
// part of it, regardless of which meters its Offering declares.
type Claims map[meter.Name]*Claim

// A Claim holds the quantities of one meter, in that meter's units. Usage that is
// neither unclaimed nor unrated is billable.
type Claim struct {
	Measured  *big.Rat
	Unclaimed *big.Rat // Not selected by any Subscription.
	Unrated   *big.Rat // Selected, but without a PriceBook or a rate.
}

// Add counts u as either entirely claimed or entirely unclaimed.
func (c Claims) Add(u Usage, claimed bool, books PriceBooks) {
	claim := c.forMeter(u.Meter)
	claim.Measured.Add(claim.Measured, u.Quantity)
	switch {
	case !claimed:
		claim.Unclaimed.Add(claim.Unclaimed, u.Quantity)
	case !books.rated(u):
		claim.Unrated.Add(claim.Unrated, u.Quantity)
	}
}

// Merge adds other to c.
func (c Claims) Merge(other Claims) {
	for m, o := range other {
		claim := c.forMeter(m)
		claim.Measured.Add(claim.Measured, o.Measured)
		claim.Unclaimed.Add(claim.Unclaimed, o.Unclaimed)
		claim.Unrated.Add(claim.Unrated, o.Unrated)
	}
}

func (c Claims) forMeter(m meter.Name) *Claim {
	if c[m] == nil {
		c[m] = &Claim{Measured: new(big.Rat), Unclaimed: new(big.Rat), Unrated: new(big.Rat)}
	}
	return c[m]
}
