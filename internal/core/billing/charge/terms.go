package charge

import (
	"fmt"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// A Meter is a usage meter an Offering charges for.
type Meter struct {
	Name   meter.Name
	Margin money.Margin
	Basis  pricing.Basis
}

// Meters are the usage meters of an Offering.
type Meters []Meter

// Basis returns the basis of a meter. It is the usage for one that is not listed.
func (ms Meters) Basis(name meter.Name) pricing.Basis {
	for i := range ms {
		if ms[i].Name == name {
			return ms[i].Basis
		}
	}
	return pricing.BasisUsage
}

// Cover reports whether a source belongs to one of the meters.
func (ms Meters) Cover(source meter.Name) bool {
	return slices.ContainsFunc(ms, func(m Meter) bool { return m.Name.Covers(source) })
}

// Terms are the fee and usage meters of an Offering. Both are optional.
type Terms struct {
	Fee    *tick.Terms // Nil if there is no fee.
	Meters Meters      // Excludes the "subscription" meter, which has no usage.
	Custom Meters      // The custom meters, which have no basis.

	// FeeCurrency pins the currency of the fee. If empty, the currency of the
	// active PriceBook applies.
	FeeCurrency string

	// ShareIdle adds a share of the cluster's idle cost when a month is closed.
	ShareIdle bool
}

// NewTerms returns the terms without the "subscription" meter. It returns an
// error for a duplicate or unknown meter.
func NewTerms(fee *tick.Terms, meters []Meter) (Terms, error) {
	terms := Terms{Fee: fee}
	seen := map[meter.Name]bool{}
	for _, m := range meters {
		if seen[m.Name] {
			return Terms{}, fmt.Errorf("cannot charge meter %q: declared twice", m.Name)
		}
		seen[m.Name] = true
		if m.Name == meter.Subscription {
			continue
		}
		if !meter.Known(m.Name) {
			return Terms{}, fmt.Errorf("cannot charge meter %q: there is no such meter", m.Name)
		}
		terms.Meters = append(terms.Meters, m)
	}
	return terms, nil
}

// A Calculator computes the charges of one Subscription from its terms and active period.
type Calculator struct {
	terms      Terms
	active     tick.ActivePeriod
	fee        *tick.Fee
	metered    bool
	hasSources bool

	expected bool // The end of active is not recorded yet.

	heldFrom time.Time // The first hour in which it may pay for held usage, or zero.
}

// NewCalculator returns the calculator for an active period. Measured usage is charged
// only if hasSources is true, meaning that the Subscription has a usage source that is not
// ignored.
func NewCalculator(terms Terms, active tick.ActivePeriod, hasSources bool) Calculator {
	c := Calculator{terms: terms, active: active, metered: hasSources && len(terms.Meters) > 0, hasSources: hasSources}
	if terms.Fee != nil {
		fee := terms.Fee.Apply(active)
		c.fee = &fee
	}
	return c
}

// Expecting returns the calculator for a Subscription that will be deactivated at end because of
// an end date. Nothing is charged after end, and no hour that end affects becomes final before the
// controller has recorded the deactivation. finalEnd is the end of the hours that are already
// final.
func (c Calculator) Expecting(end, finalEnd time.Time) Calculator {
	if c.active.Ended() {
		return c
	}
	c.active = c.active.Expecting(end, finalEnd)
	c.expected = true
	if c.fee != nil {
		c.fee = new(c.terms.Fee.Apply(c.active))
	}
	return c
}

// HeldFrom returns the calculator for a Subscription that may pay for usage that is held in hour
// h. Neither that hour nor a later one becomes final.
func (c Calculator) HeldFrom(h time.Time) Calculator {
	if c.heldFrom.IsZero() || h.Before(c.heldFrom) {
		c.heldFrom = h
	}
	return c
}

// Active returns the period that is charged.
func (c Calculator) Active() tick.ActivePeriod { return c.active }

// Metered reports whether built-in meters are charged. If so, an hour's charges cannot be
// finalized before its allocations are.
func (c Calculator) Metered() bool { return c.metered }

// Custom returns the custom meters of the terms.
func (c Calculator) Custom() Meters { return c.terms.Custom }

// Uses reports whether the Subscription can have usage of a custom meter with progress m: the
// meter is declared, or the Subscription has a usage source. If so, its hours become final only
// when the meter's do.
func (c Calculator) Uses(m MeterProgress) bool { return m.Declared || c.hasSources }

// SharesIdle reports whether the Subscription pays a share of idle cost.
func (c Calculator) SharesIdle() bool { return c.terms.ShareIdle && c.metered }

// Meters returns the meters of the terms. The usage that is passed to a [Calculator] must be
// summed on their bases.
func (c Calculator) Meters() Meters { return c.terms.Meters }

// Meter returns the named meter, or false if it is not charged.
func (c Calculator) Meter(name meter.Name) (Meter, bool) {
	i := slices.IndexFunc(c.terms.Meters, func(m Meter) bool { return m.Name == name })
	if i < 0 || !c.metered {
		return Meter{}, false
	}
	return c.terms.Meters[i], true
}

// Fee returns the fee's terms and schedule, or false if there is no fee.
func (c Calculator) Fee() (tick.Terms, tick.Fee, bool) {
	if c.fee == nil {
		return tick.Terms{}, tick.Fee{}, false
	}
	return *c.terms.Fee, *c.fee, true
}

// SourceCount returns the maximum number of rows per hour, counting all classes of a custom
// meter as one.
func (c Calculator) SourceCount() int {
	n := len(c.terms.Custom)
	if c.fee != nil {
		n++
	}
	if c.metered {
		n += len(c.terms.Meters)
	}
	return n
}

// end returns when billing stops: at the end of the last fee period or, without a
// fee, at the deactivation. It returns false while the Subscription is active.
func (c Calculator) end() (time.Time, bool) {
	if !c.active.Ended() {
		return time.Time{}, false
	}
	if c.fee == nil {
		return c.active.DeactivatedAt.UTC().Truncate(time.Second), true
	}
	return c.fee.Snap()
}

// hourAtOrAfter rounds t up to a whole hour.
func hourAtOrAfter(t time.Time) time.Time {
	if h := hour.Of(t); !h.Before(t) {
		return h
	}
	return hour.Of(t).Add(hour.Length)
}
