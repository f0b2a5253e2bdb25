package charge

import (
	"math/big"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// Claims track, per meter, how much measured usage is attributed to a
// Subscription, so that unbilled usage can be reported.
type Claims map[meter.Name]*Claim

// A Claim holds the quantities of one meter, in that meter's units.
type Claim struct {
	Measured *big.Rat

	// Unclaimed and Unrated count whole allocations (one workload's usage in one hour). An
	// allocation is claimed if a Subscription selects any part of it, regardless of the meters of
	// its Offering.
	Unclaimed *big.Rat // Not selected by any Subscription.
	Unrated   *big.Rat // Selected, but without a PriceBook or a rate.

	// Unbilled is the usage that is not charged exactly once. Unlike Unclaimed and Unrated, it
	// takes each Subscription's meters and active seconds into account. It is nil if it was not
	// recorded.
	Unbilled Leaks
}

// Add counts a Selection. claimed is true if its allocations are claimed.
func (c Claims) Add(s Selection, claimed bool, books PriceBooks) {
	claim := c.forMeter(s.Meter)
	claim.Measured.Add(claim.Measured, s.Quantity)
	switch {
	case !claimed:
		claim.Unclaimed.Add(claim.Unclaimed, s.Quantity)
	case !books.rated(s.Usage):
		claim.Unrated.Add(claim.Unrated, s.Quantity)
	}
	if leak, _, found := s.Leak(books); found {
		claim.Unbilled = claim.Unbilled.With(leak)
	}
}

// AddPooled counts a Selection that a SharedCost recovers, so that it is no leak.
func (c Claims) AddPooled(s Selection) {
	claim := c.forMeter(s.Meter)
	claim.Measured.Add(claim.Measured, s.Quantity)
}

// AddLeak counts a leak of usage that is measured already.
func (c Claims) AddLeak(m meter.Name, leak Leak) {
	claim := c.forMeter(m)
	claim.Unbilled = claim.Unbilled.With(leak)
}

// Merge adds other to c.
func (c Claims) Merge(other Claims) {
	for m, o := range other {
		claim := c.forMeter(m)
		claim.Measured.Add(claim.Measured, o.Measured)
		claim.Unclaimed.Add(claim.Unclaimed, o.Unclaimed)
		claim.Unrated.Add(claim.Unrated, o.Unrated)
		for _, leak := range o.Unbilled {
			claim.Unbilled = claim.Unbilled.With(leak)
		}
	}
}

func (c Claims) forMeter(m meter.Name) *Claim {
	if c[m] == nil {
		c[m] = &Claim{Measured: new(big.Rat), Unclaimed: new(big.Rat), Unrated: new(big.Rat), Unbilled: Leaks{}}
	}
	return c[m]
}

// Share returns part / Measured. Requests can exceed the usage, so it is capped at 1.
func (c *Claim) Share(part *big.Rat) float64 {
	if part.Cmp(c.Measured) >= 0 {
		return float64(part.Sign())
	}
	share, _ := new(big.Rat).Quo(part, c.Measured).Float64()
	return share
}

// Shares returns the shares that are charged to no Subscription, and that lack a rate.
func (c *Claim) Shares() (unclaimed, unrated float64) {
	if c.Unbilled == nil {
		return c.Share(c.Unclaimed), c.Share(c.Unrated)
	}
	return c.Share(c.Unbilled.Where(LeakReason.Unclaimed).Quantity()), c.Share(c.Unbilled.Of(NoRate).Quantity())
}
