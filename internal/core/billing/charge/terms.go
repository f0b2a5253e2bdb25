package charge

import (
	"fmt"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// A Meter is a usage meter an Offering charges for.
type Meter struct {
	Name   pricing.Meter
	Margin money.Margin
	Basis  pricing.Basis
}

// Terms are the fee and usage meters of an Offering. Both are optional.
type Terms struct {
	Fee    *tick.Terms // Nil if there is no fee.
	Meters []Meter     // Excludes the "subscription" meter, which has no usage.

	// FeeCurrency pins the currency of the fee. If empty, the currency of the
	// active PriceBook applies.
	FeeCurrency string

	// ShareIdle adds a share of the cluster's idle cost when a month is closed.
	ShareIdle bool
}

// Bases returns the basis of each meter. The usage that is passed to a [Bill] must be
// summed on these bases.
func (t Terms) Bases() pricing.Bases {
	of := func(name pricing.Meter) pricing.Basis {
		for _, m := range t.Meters {
			if m.Name == name {
				return m.Basis
			}
		}
		return pricing.BasisUsage
	}
	return pricing.Bases{CPU: of(pricing.MeterCPUHour), GPU: of(pricing.MeterGPUHour), RAM: of(pricing.MeterRAMGbHour)}
}

// NewTerms returns the terms without the "subscription" meter. It returns an
// error for a duplicate or unknown meter.
func NewTerms(fee *tick.Terms, meters []Meter) (Terms, error) {
	terms := Terms{Fee: fee}
	seen := map[pricing.Meter]bool{}
	for _, m := range meters {
		if seen[m.Name] {
			return Terms{}, fmt.Errorf("cannot charge meter %q: declared twice", m.Name)
		}
		seen[m.Name] = true
		if m.Name == pricing.MeterSubscription {
			continue
		}
		if _, known := m.Name.Field(); !known {
			return Terms{}, fmt.Errorf("cannot charge meter %q: there is no such meter", m.Name)
		}
		terms.Meters = append(terms.Meters, m)
	}
	return terms, nil
}

// A Bill applies terms to the active period of one Subscription.
type Bill struct {
	terms   Terms
	active  tick.ActivePeriod
	fee     *tick.Fee
	metered bool
}

// NewBill returns the bill for an active period. Usage is charged only if the
// terms have meters and hasSources is true, meaning that the Subscription has a
// usage source that is not ignored.
func NewBill(terms Terms, active tick.ActivePeriod, hasSources bool) Bill {
	b := Bill{terms: terms, active: active, metered: hasSources && len(terms.Meters) > 0}
	if terms.Fee != nil {
		fee := terms.Fee.Apply(active)
		b.fee = &fee
	}
	return b
}

// Metered reports whether usage is charged. If so, an hour's charges cannot be
// finalized before its measured usage is.
func (b Bill) Metered() bool { return b.metered }

// SharesIdle reports whether the Subscription pays a share of idle cost.
func (b Bill) SharesIdle() bool { return b.terms.ShareIdle && b.metered }

// Bases returns [Terms.Bases].
func (b Bill) Bases() pricing.Bases { return b.terms.Bases() }

// SourceCount returns the maximum number of rows per hour.
func (b Bill) SourceCount() int {
	n := 0
	if b.fee != nil {
		n++
	}
	if b.metered {
		n += len(b.terms.Meters)
	}
	return n
}

// end returns when billing stops: at the end of the last fee period or, without a
// fee, at the deactivation. It returns false while the Subscription is active.
func (b Bill) end() (time.Time, bool) {
	if !b.active.Ended() {
		return time.Time{}, false
	}
	if b.fee == nil {
		return b.active.DeactivatedAt.UTC().Truncate(time.Second), true
	}
	return b.fee.Snap()
}

// hourAtOrAfter rounds t up to a whole hour.
func hourAtOrAfter(t time.Time) time.Time {
	if h := hour.Of(t); !h.Before(t) {
		return h
	}
	return hour.Of(t).Add(hour.Length)
}
