package collection

import (
	"time"

	"github.com/provider-finops/provider-finops/internal/finops/hour"
)

// A Plan is what a run fetches, each list in the order of time.
type Plan struct {
	// CatchUp are the hours before the documented window that were missed. Each
	// is committed on its own, so that a long catch-up keeps what it has.
	CatchUp []time.Time

	// Window are the hours of the documented window, the pinned one included,
	// that are not fully finalized yet.
	Window []time.Time
}

// Plan returns the hours a run fetches. The documented window is the pinned
// hour and those of the lookback before it; hours that were missed earlier are
// caught up with (BETTER-CJ-8), stragglers among them.
func (l Limits) Plan(pinned time.Time, known Ledger) Plan {
	var p Plan

	window := pinned.Add(-time.Duration(l.LookbackHours) * hour.Length)
	for h := l.Oldest(pinned); h.Before(window); h = h.Add(hour.Length) {
		if known.missing(h) {
			p.CatchUp = append(p.CatchUp, h)
		}
	}
	for h := window; !h.After(pinned); h = h.Add(hour.Length) {
		if !known.At(h).finalized() {
			p.Window = append(p.Window, h)
		}
	}

	return p
}

// Finalizes says whether what a run pinned to an hour stores for h is final: h
// has closed before the pinned hour, and by the clock at least the settle delay
// ago (OPEN-CJ-8).
func (l Limits) Finalizes(h, pinned, now time.Time) bool {
	return h.Before(pinned) && !now.Before(h.Add(hour.Length+l.SettleDelay))
}

// Spared returns the hours before the pinned one that a run must not finalize
// yet, because the settle delay has not passed since they closed.
func (l Limits) Spared(pinned, now time.Time) []time.Time {
	var hours []time.Time
	for h := l.Oldest(pinned); h.Before(pinned); h = h.Add(hour.Length) {
		if !l.Finalizes(h, pinned, now) {
			hours = append(hours, h)
		}
	}
	return hours
}

// An Answer is how the fetch of an hour ended.
type Answer struct {
	Failed bool      // It did not end with a whole answer.
	Items  int64     // What the answer held.
	Began  time.Time // When the fetch began.

	NoUsage    bool // No item has CPU or RAM usage.
	MayBeEmpty bool // An empty response is plausible; see PredatesCollection.
}

func (result Answer) measured() bool { return result.Items > 0 && !result.NoUsage }

// Conclude returns the state of an hour after a response. Without usage the hour
// stays open until that is confirmed, and is then finalized with the rows it has.
// A failed fetch does not reopen an hour that was confirmed empty.
func (l Limits) Conclude(before Entry, result Answer, pinned, now time.Time) State {
	switch {
	case result.Failed && before.State == Empty:
		return Empty
	case result.Failed:
		return Failed
	case !result.measured() && !l.confirms(before, result):
		return Open
	case result.Items == 0 && !before.stored():
		return Empty
	case l.Finalizes(before.Hour, pinned, now):
		return Final
	default:
		return Open
	}
}

// Late returns how many rows of an answer came too late for the bill, given how
// many final ones it tells otherwise: those, and every row of an hour that was
// confirmed to be empty. Charges may have become final in between.
func Late(before Entry, result Answer, changedFinal int64) int64 {
	if before.State == Empty && !before.stored() {
		return result.Items
	}
	return changedFinal
}
