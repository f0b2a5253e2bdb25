package charge

import (
	"math/big"
	"slices"
	"time"
)

// A LeakReason says why usage is not charged exactly once.
type LeakReason string

// The reasons why usage is not charged exactly once.
const (
	NoSubscription LeakReason = "NoSubscription" // No active Subscription selects the usage.
	NoNamespace    LeakReason = "NoNamespace"    // The series has no namespace label.
	NoMeter        LeakReason = "NoMeter"        // No selecting Subscription's Offering has the meter.
	NoRequest      LeakReason = "NoRequest"      // The meter charges by request, and the workload requests nothing.
	NoRate         LeakReason = "NoRate"         // There is no PriceBook, or it has no rate for the meter.
	BilledTwice    LeakReason = "BilledTwice"    // Several Subscriptions are charged for the usage.
)

// Unclaimed reports whether the usage is charged to no Subscription, whatever the rates.
func (r LeakReason) Unclaimed() bool { return r != NoRate && r != BilledTwice }

// A Leak is a quantity of one meter that is not charged exactly once. For unclaimed usage
// it is the measured quantity. Otherwise it is on the Offerings' basis: what would be
// charged with a rate, or what is charged in addition to the largest quantity.
type Leak struct {
	Reason   LeakReason `json:"reason"`
	BookID   int64      `json:"pricebookId"` // Zero without a PriceBook.
	Quantity *big.Rat   `json:"quantity"`

	Month time.Time `json:"-"` // Copied from [Selection.Month].
}

// A Selection is usage that the same Subscriptions select for all of its duration. It
// may sum allocations only if they agree in whether their request is zero, and in whether
// it exceeds their usage.
type Selection struct {
	Usage // The measured usage, whatever basis the payers are charged on.

	Requested *big.Rat // Needed only if a payer has another basis than the usage.
	Payers    []Meters // The meters of each Subscription.

	// These are set only for a custom meter, whose price can depend on the month.
	Month       time.Time
	NoNamespace bool
}

// Leak returns false if the usage is charged exactly once, or there is nothing to charge.
// involved holds the positions in Payers of the Subscriptions that cause the leak.
func (s Selection) Leak(books PriceBooks) (leak Leak, involved []int, found bool) {
	var all, metering, charged []int
	sum := new(big.Rat)
	largest := new(big.Rat)
	for i, meters := range s.Payers {
		all = append(all, i)
		if !slices.ContainsFunc(meters, func(m Meter) bool { return m.Name.Covers(s.Meter) }) {
			continue
		}
		metering = append(metering, i)
		quantity := s.Quantity
		if s.Requested != nil && meters.Basis(s.Meter).ChargesRequest(s.Requested.Cmp(quantity) > 0) {
			quantity = s.Requested
		}
		if quantity.Sign() > 0 {
			charged = append(charged, i)
			sum.Add(sum, quantity)
		}
		if quantity.Cmp(largest) > 0 {
			largest = quantity
		}
	}

	leak = Leak{BookID: s.BookID, Quantity: s.Quantity, Month: s.Month}
	switch {
	case s.NoNamespace:
		leak.Reason = NoNamespace
	case len(all) == 0:
		leak.Reason = NoSubscription
	case len(metering) == 0:
		leak.Reason = NoMeter
		involved = all
	case len(charged) == 0:
		leak.Reason = NoRequest
		involved = metering
	case !books.rated(s.Usage):
		leak.Reason = NoRate
		leak.Quantity = largest
		involved = charged
	default:
		leak.Reason = BilledTwice
		leak.Quantity = sum.Sub(sum, largest)
		involved = charged
	}
	return leak, involved, leak.Quantity.Sign() > 0
}

// Leaks holds one entry per reason, PriceBook and month.
type Leaks []Leak

// With adds a leak to ls and returns the result, as append does.
func (ls Leaks) With(leak Leak) Leaks {
	for _, l := range ls {
		if l.Reason == leak.Reason && l.BookID == leak.BookID && l.Month.Equal(leak.Month) {
			l.Quantity.Add(l.Quantity, leak.Quantity)
			return ls
		}
	}
	leak.Quantity = new(big.Rat).Set(leak.Quantity)
	return append(ls, leak)
}

// Where returns the leaks whose reason is selected. They share their quantities with ls.
func (ls Leaks) Where(selected func(LeakReason) bool) Leaks {
	return slices.DeleteFunc(slices.Clone(ls), func(l Leak) bool { return !selected(l.Reason) })
}

// Of returns the leaks that have one of the reasons, as Where does.
func (ls Leaks) Of(reasons ...LeakReason) Leaks {
	return ls.Where(func(r LeakReason) bool { return slices.Contains(reasons, r) })
}

// Quantity returns the sum of the quantities.
func (ls Leaks) Quantity() *big.Rat {
	sum := new(big.Rat)
	for _, l := range ls {
		sum.Add(sum, l.Quantity)
	}
	return sum
}
