package collection

import (
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// A Boundary is the time before which a charge run treats allocations as final. Earlier
// hours without allocations count as zero usage. With the zero Boundary no hour is final.
type Boundary struct {
	unbounded bool
	at        time.Time
}

// Unbounded returns the Boundary that makes every hour final. It applies when
// allocations are not collected.
func Unbounded() Boundary { return Boundary{unbounded: true} }

// Below returns the Boundary that makes the hours before at final.
func Below(at time.Time) Boundary { return Boundary{at: at.UTC()} }

// IsFinal reports whether the allocations of hour h are final.
func (b Boundary) IsFinal(h time.Time) bool {
	return b.unbounded || h.Before(b.at)
}

// Cap returns the earlier of the boundary and h. A charge run for hour h can
// finalize usage charges up to that time.
func (b Boundary) Cap(h time.Time) time.Time {
	if b.IsFinal(h) {
		return h
	}
	return b.at
}

// BoundaryInput is the state from which a Boundary is computed.
type BoundaryInput struct {
	// Collecting is true if a ResourceCostCollection CostJob exists.
	Collecting bool

	// Measured is true if the cluster has at least one allocation row.
	Measured bool

	// EarliestOpen is the earliest hour with a provisional row, or zero.
	EarliestOpen time.Time

	// Ledger records the outcome of every attempt to fetch an hour.
	Ledger Ledger
}

// Boundary returns the boundary for a charge run scheduled for the hour pinned.
//
// Without an allocation CostJob, it is the earliest hour with a provisional row.
// With one, a broken collector must not cause usage to be finalized at zero.
// Nothing is final until a row exists, and the boundary stops after the last
// collected hour. It also stops at any hour within the backfill limit that
// failed, is empty but unconfirmed, or was never fetched.
func (l Limits) Boundary(pinned time.Time, in BoundaryInput) Boundary {
	b := Unbounded()
	if !in.EarliestOpen.IsZero() {
		b = Below(in.EarliestOpen)
	}

	switch {
	case !in.Collecting:
		return b
	case !in.Measured || in.Ledger.LastCollected.IsZero():
		return Boundary{}
	}

	end := b.Cap(in.Ledger.LastCollected.Add(hour.Length))
	for h := l.Oldest(pinned); h.Before(end); h = h.Add(hour.Length) {
		if in.Ledger.missing(h) {
			return Below(h)
		}
	}
	return Below(end)
}

// Gap returns the number of closed hours within the backfill limit that still
// need to be fetched.
func (l Limits) Gap(present time.Time, known Ledger) int {
	gap := 0
	for h := l.Oldest(present); h.Before(present); h = h.Add(hour.Length) {
		if known.missing(h) {
			gap++
		}
	}
	return gap
}
