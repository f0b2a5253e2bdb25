package contract

import (
	"reflect"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// A SharedCostHistory holds the versions of all SharedCosts that have had one name, oldest first.
// Going by name keeps an object that was restored from a backup from counting twice.
type SharedCostHistory []SharedCost

// In returns the version on which a month is settled, or nil: the one at the month's end, unless
// a later one names the month.
func (h SharedCostHistory) In(month bill.Month) *SharedCost {
	at := -1
	for i := range h {
		if h.effectiveFrom(i).Before(month.End()) || h.addsTo(month, i, at) {
			at = i
		}
	}
	if at < 0 || !h[at].Contains(month) || !h.lasts(at, month) {
		return nil
	}
	in := h[at]
	for i := at + 1; i < len(h); i++ {
		// A version that is scheduled for a later month still has this month's namespaces.
		if h.recordedAt(i).Before(month.End()) && reflect.DeepEqual(h[i].Namespaces, in.Namespaces) {
			in.Selected = h[i].Selected
		}
	}
	return &in
}

// addsTo reports whether version i is a new object whose from adds it to an ended month. It does
// not replace the version at, which is negative if the month has none.
func (h SharedCostHistory) addsTo(month bill.Month, i, at int) bool {
	if !h.isCreation(i) || !h[i].names(month) {
		return false
	}
	if at >= 0 {
		return !h.lasts(at, month)
	}
	// A restored object repeats a from that did not add its original.
	return i == 0 || h[i].From != h[i-1].From
}

// isCreation reports whether version i is the first of an object, or the first after an object
// has returned with a backup of etcd.
func (h SharedCostHistory) isCreation(i int) bool {
	return i == 0 || h[i].UID != h[i-1].UID || !h[i-1].DeletedAt.IsZero()
}

// recordedAt returns since when the cluster has had version i. The controller can record an
// object long after its creation.
func (h SharedCostHistory) recordedAt(i int) time.Time {
	if slices.ContainsFunc(h[:i], func(c SharedCost) bool { return c.UID == h[i].UID }) {
		return h[i].ValidFrom
	}
	return h[i].CreatedAt
}

// effectiveFrom returns when version i takes effect. A value of the annotation backdates only the
// first version that has it, because a backup can bring back an earlier value. It postpones all.
func (h SharedCostHistory) effectiveFrom(i int) time.Time {
	month, valid := ParseAppliesFrom(h[i].AppliesFrom)
	if !valid {
		return h.recordedAt(i)
	}
	if h[:i].hasDecision(h[i].AppliesFrom) {
		return latest(h.recordedAt(i), month.Start())
	}
	return month.Start()
}

func (h SharedCostHistory) hasDecision(value string) bool {
	return slices.ContainsFunc(h, func(c SharedCost) bool { return c.AppliesFrom == value })
}

// lasts reports whether no deletion follows version i before a month ends. One does not count if
// the object was restored in time, with an edit that is still scheduled.
func (h SharedCostHistory) lasts(i int, month bill.Month) bool {
	for ; i < len(h); i++ {
		if h[i].DeletedAt.IsZero() || !h[i].DeletedAt.Before(month.End()) {
			continue
		}
		restored := i+1 < len(h) && h[i].AppliesFrom != "" && h[i+1].AppliesFrom == h[i].AppliesFrom && h.recordedAt(i+1).Before(month.End())
		if !restored {
			return false
		}
	}
	return true
}

// Outdated reports whether a month is settled on another spec than the newest version has for it.
// Deleting an object after its last month is no change.
func (h SharedCostHistory) Outdated(month bill.Month) bool {
	in := h.In(month)
	newest := &h[len(h)-1]
	if !newest.DeletedAt.IsZero() && (in == nil || !newest.EndsBefore(bill.MonthOf(newest.DeletedAt))) {
		return in != nil
	}
	if in == nil {
		return newest.Contains(month) && (newest.names(month) || h.deletedIn(month))
	}
	return !in.sameIn(month, newest)
}

func (h SharedCostHistory) deletedIn(month bill.Month) bool {
	return slices.ContainsFunc(h, func(c SharedCost) bool { return !c.DeletedAt.IsZero() && bill.MonthOf(c.DeletedAt) == month })
}

// sameIn reports whether two versions would bill a month alike, given the same namespaces.
func (c *SharedCost) sameIn(month bill.Month, other *SharedCost) bool {
	if !c.Contains(month) || !other.Contains(month) {
		return c.Contains(month) == other.Contains(month)
	}
	return c.Amount.Equal(other.Amount) && c.Currency == other.Currency && c.content() == other.content() &&
		c.Split == other.Split && c.Meter == other.Meter &&
		reflect.DeepEqual(c.Namespaces, other.Namespaces) && reflect.DeepEqual(c.Recipients, other.Recipients)
}

// NewDecision returns a value of the annotation that names a month, and that no version has had.
func (h SharedCostHistory) NewDecision(month bill.Month) string {
	value := month.String()
	for h.hasDecision(value) {
		value = NewDecision(month, value)
	}
	return value
}

// A SharedCostStanding is what the database knows about a SharedCost that is being written.
type SharedCostStanding struct {
	History SharedCostHistory // Empty if the name is new.

	// Ended are the months that are over and not closed, oldest first.
	Ended []bill.Month
}

// Misses returns the oldest of the ended months that a creation or an edit concerns and leaves on
// an earlier spec, or zero.
func (s SharedCostStanding) Misses(next SharedCost) bill.Month {
	after := append(slices.Clip(s.History), next)
	decided, _ := ParseAppliesFrom(next.AppliesFrom)
	for _, month := range s.Ended {
		if decided <= month && s.concerns(month, &next) && after.Outdated(month) {
			return month
		}
	}
	return 0
}

func (s SharedCostStanding) concerns(month bill.Month, next *SharedCost) bool {
	if len(s.History) == 0 {
		return true
	}
	newest := &s.History[len(s.History)-1]
	decides := next.AppliesFrom != "" && next.AppliesFrom != newest.AppliesFrom
	return decides || !newest.DeletedAt.IsZero() || !newest.sameIn(month, next)
}

// Deletion returns the oldest of the ended months that a deletion at a time leaves as it is, and
// the month whose pool it drops. Either can be zero.
func (s SharedCostStanding) Deletion(now time.Time) (kept, dropped bill.Month) {
	if len(s.History) == 0 {
		return 0, 0
	}
	if current := bill.MonthOf(now); s.History.In(current) != nil {
		dropped = current
	}
	after := slices.Clone(s.History)
	after[len(after)-1].DeletedAt = now
	if i := slices.IndexFunc(s.Ended, after.Outdated); i >= 0 {
		kept = s.Ended[i]
	}
	return kept, dropped
}
