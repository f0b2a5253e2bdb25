package charge

import (
	"math/big"

	"github.com/provider-finops/provider-finops/internal/finops/pricing"
)

// Claims say how much of what was measured in an hour somebody is billed for, by
// meter, in its units. A row counts as claimed if any Subscription is billed for
// any of it; which meters its Offering sells is no matter.
type Claims map[pricing.Meter]*Claim

// A Claim is about one meter. What is neither unclaimed nor unrated may be
// billed.
type Claim struct {
	Measured  *big.Rat
	Unclaimed *big.Rat // Selected by nobody.
	Unrated   *big.Rat // Selected by somebody, but its book has no rate for it, or it has no book.
}

// Add counts usage, all of which is claimed or none of it.
func (c Claims) Add(u Usage, claimed bool, books Books) {
	for _, m := range Sources() {
		field, metered := m.Field()
		if !metered {
			continue
		}
		claim := c.forMeter(m)
		quantity := u.quantity(m)
		claim.Measured.Add(claim.Measured, quantity)
		_, rated := books[u.BookID].Rates[field]
		switch {
		case !claimed:
			claim.Unclaimed.Add(claim.Unclaimed, quantity)
		case !rated:
			claim.Unrated.Add(claim.Unrated, quantity)
		}
	}
}

// Merge adds other claims.
func (c Claims) Merge(other Claims) {
	for m, o := range other {
		claim := c.forMeter(m)
		claim.Measured.Add(claim.Measured, o.Measured)
		claim.Unclaimed.Add(claim.Unclaimed, o.Unclaimed)
		claim.Unrated.Add(claim.Unrated, o.Unrated)
	}
}

func (c Claims) forMeter(m pricing.Meter) *Claim {
	if c[m] == nil {
		c[m] = &Claim{Measured: new(big.Rat), Unclaimed: new(big.Rat), Unrated: new(big.Rat)}
	}
	return c[m]
}
