// Package collection decides which hours an allocation run fetches from OpenCost,
// the state of each hour afterwards, and which hours are final for billing.
// [HourFacts.Verdict] decides whether the usage of an hour is complete, for
// allocations and for custom meters.
//
// An allocation is one of OpenCost's usage records.
//
// Decisions are based on the ledger, which has one entry per attempted hour.
// [Limits.Plan] and [Limits.Boundary] share one definition of a missing hour, so
// the boundary never passes an hour that is waiting for a backfill. The package
// does no I/O.
//
// A run's pinned hour is the hour for which it was scheduled. A row is provisional
// while a later fetch may replace it, and final afterwards.
package collection

import (
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// A State is the collection state of an hour.
type State string

// Collection states. The zero State means that the hour was never fetched.
const (
	Open   State = "open"   // Fetched, but provisional.
	Final  State = "final"  // Complete; never fetched again.
	Empty  State = "empty"  // Confirmed to have no usage.
	Failed State = "failed" // The last fetch failed.
)

// An Entry is the ledger record of one hour.
type Entry struct {
	Hour  time.Time
	State State

	Doubt     Doubt
	DoubtedAt *time.Time // When the entry last changed; nil without a Doubt.

	// HasOpen and HasFinal are true if provisional or final rows exist.
	HasOpen  bool
	HasFinal bool
}

// stored reports whether the hour has any rows.
func (e Entry) stored() bool {
	return e.HasOpen || e.HasFinal
}

// finalized reports whether the hour has rows and all of them are final.
func (e Entry) finalized() bool {
	return e.HasFinal && !e.HasOpen
}

// A Ledger is the collection history of one cluster and aggregation.
type Ledger struct {
	// First is the earliest attempted hour. LastCollected is the latest hour that was
	// fetched successfully, even if empty. Each is zero if there is none.
	First, LastCollected time.Time

	// Entries are sorted by hour. Hours before [Limits.Oldest] may be omitted.
	Entries []Entry
}

// At returns the entry of hour h. An unknown hour has the zero State.
func (l Ledger) At(h time.Time) Entry {
	i, known := slices.BinarySearchFunc(l.Entries, h, func(e Entry, h time.Time) int { return e.Hour.Compare(h) })
	if !known {
		return Entry{Hour: h}
	}
	return l.Entries[i]
}

// missing reports whether h still needs to be fetched: it failed, is provisional,
// is empty but unconfirmed, or was skipped after collection started.
func (l Ledger) missing(h time.Time) bool {
	e := l.At(h)
	switch {
	case e.finalized():
		return false
	case e.HasOpen:
		return true
	case e.State == "":
		return !l.First.IsZero() && h.After(l.First)
	default:
		return e.State == Open || e.State == Failed
	}
}

// Limits are the collector settings that control fetching and finalization.
type Limits struct {
	LookbackHours int           // HOURS_LOOKBACK: hours before the pinned one that every run checks.
	BackfillHours int           // MAX_BACKFILL_HOURS: maximum age of a missed hour that is still fetched.
	SettleDelay   time.Duration // SETTLE_DELAY: how long a closed hour stays provisional.
	ConfirmAfter  time.Duration // EMPTY_CONFIRM_AFTER: how long an empty hour waits for late data.
}

// Oldest returns the earliest hour that a run may fetch, using the longer of
// backfill and lookback.
func (l Limits) Oldest(pinned time.Time) time.Time {
	return pinned.Add(-time.Duration(max(l.BackfillHours, l.LookbackHours)) * hour.Length)
}
