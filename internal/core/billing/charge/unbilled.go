package charge

import (
	"math/big"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// A Payer is a Subscription that selects an allocation.
type Payer struct {
	Active tick.ActivePeriod
	Meters Meters
	// Rated is true if this payer has a rate for the allocation. Payers can differ, because a
	// re-rating can give a rate to only one of them.
	Rated bool
}

// Unbilled returns the quantity of an allocation that a charge run counts as charged to none
// of the payers, in the hour that starts at window.
func (acc *Accumulator) Unbilled(a *Allocation, window time.Time, name meter.Name, payers []Payer) *big.Rat {
	cuts := []time.Time{window, window.Add(hour.Length)}
	for _, p := range payers {
		for _, t := range []time.Time{p.Active.ActivatedAt, p.Active.DeactivatedAt} {
			if t.After(cuts[0]) && t.Before(cuts[1]) {
				cuts = append(cuts, t)
			}
		}
	}
	slices.SortFunc(cuts, time.Time.Compare)
	sum := new(big.Rat)
	for i, from := range cuts[:len(cuts)-1] {
		slice := tick.ActivePeriod{ActivatedAt: from, DeactivatedAt: cuts[i+1]}
		s := Selection{
			Usage:     Usage{Meter: name, BookID: a.BookID, Quantity: acc.measure(a, slice, window, Meter{Name: name})},
			Requested: acc.measure(a, slice, window, Meter{Name: name, Basis: pricing.BasisRequest}),
		}
		var rated []bool
		for _, p := range payers {
			if !p.Active.ActivatedAt.After(from) && (!p.Active.Ended() || p.Active.DeactivatedAt.After(from)) {
				s.Payers = append(s.Payers, p.Meters)
				rated = append(rated, p.Rated)
			}
		}
		// With no PriceBooks, Leak reports NoRate for all usage that would be charged, and lists
		// the payers that would pay. The usage is unbilled only if none of those has a rate.
		leak, involved, found := s.Leak(nil)
		if found && (leak.Reason != NoRate || !slices.ContainsFunc(involved, func(i int) bool { return rated[i] })) {
			sum.Add(sum, leak.Quantity)
		}
	}
	return sum
}

// measure returns the quantity of one allocation on the basis of m, while active.
func (acc *Accumulator) measure(a *Allocation, active tick.ActivePeriod, window time.Time, m Meter) *big.Rat {
	t := Tally{meters: Meters{m}}
	acc.Add(&t, a, active, window)
	if usage := acc.usage(&t, m.Name); len(usage) > 0 {
		return usage[0].Quantity
	}
	return new(big.Rat)
}
