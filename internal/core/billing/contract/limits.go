package contract

import (
	"cmp"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// An Item is what an amount pays for. An amount of a whole account has the zero Item.
type Item struct {
	Source   meter.Name // The meter with its class. It is empty for an amount without one.
	Offering string     // NAMESPACE/NAME.
}

// Compare orders items by meter, class and Offering.
func (i Item) Compare(other Item) int {
	return cmp.Or(cmp.Compare(i.Source.Meter(), other.Source.Meter()), cmp.Compare(i.Source, other.Source), cmp.Compare(i.Offering, other.Offering))
}

// Limits select the amounts to which a term applies. An empty list selects all, including the
// amounts that have no meter or no Offering.
type Limits struct {
	Meters    []meter.Name `json:"meters,omitempty"` // One without a class selects all of its classes.
	Offerings []string     `json:"offerings,omitempty"`
}

// Cover reports whether the term applies to an item.
func (l Limits) Cover(item Item) bool {
	ofMeter := len(l.Meters) == 0 || slices.ContainsFunc(l.Meters, func(m meter.Name) bool { return m.Covers(item.Source) })
	return ofMeter && (len(l.Offerings) == 0 || slices.Contains(l.Offerings, item.Offering))
}

func (l Limits) namesOfferings() bool { return len(l.Offerings) > 0 }

func (l Limits) splitsMeters() bool {
	return l.namesOfferings() || slices.ContainsFunc(l.Meters, func(m meter.Name) bool { return m.Class() != "" })
}

// SplitsMeters reports whether a term of the account applies to only a part of a meter: a class
// or an Offering.
func (a *Account) SplitsMeters() bool { return a.anyLimits(Limits.splitsMeters) }

func (a *Account) anyLimits(meet func(Limits) bool) bool {
	return slices.ContainsFunc(a.Discounts, func(d Discount) bool { return meet(d.Limits) }) ||
		slices.ContainsFunc(a.Surcharges, func(s Surcharge) bool { return meet(s.Limits) }) ||
		slices.ContainsFunc(a.Credits, func(c Credit) bool { return meet(c.Limits) })
}
