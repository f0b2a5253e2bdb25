package collection

import (
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// A Plan lists the hours that a run fetches from OpenCost, in ascending order.
// Every run checks its lookback window: the hour for which it was scheduled (the
// pinned hour) and the LookbackHours before it.
type Plan struct {
	// CatchUp lists missing hours before the lookback window. Each is committed
	// separately, so an interrupted backfill keeps its progress.
	CatchUp []time.Time

	// Window lists the hours of the lookback window, including the pinned hour, that
	// are not fully finalized.
	Window []time.Time
}

// Plan returns the hours to fetch: the lookback window up to the pinned hour, and
// earlier hours that are missing or still provisional.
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

// Finalizes reports whether a run can finalize hour h: it precedes the pinned
// hour and closed at least SettleDelay before now.
func (l Limits) Finalizes(h, pinned, now time.Time) bool {
	return h.Before(pinned) && !now.Before(h.Add(hour.Length+l.SettleDelay))
}

// HoursInSettleDelay returns the hours before the pinned one that cannot be
// finalized yet because they closed less than SettleDelay ago.
func (l Limits) HoursInSettleDelay(pinned, now time.Time) []time.Time {
	var hours []time.Time
	for h := l.Oldest(pinned); h.Before(pinned); h = h.Add(hour.Length) {
		if !l.Finalizes(h, pinned, now) {
			hours = append(hours, h)
		}
	}
	return hours
}

// A FetchResult is the outcome of fetching one hour.
type FetchResult struct {
	Failed    bool  // No complete response was received.
	Items     int64 // Number of allocations in the response.
	StartedAt time.Time

	NoUsage    bool // No item has CPU or RAM usage.
	NoRequests bool // The items have lost requests that are billed.
	MayBeEmpty bool // An empty response is plausible; see PredatesCollection.
}

func (result FetchResult) measured() bool { return result.Items > 0 && !result.NoUsage }
func (result FetchResult) complete() bool { return result.measured() && !result.NoRequests }

// NextState returns the state of an hour after a fetch. An hour without usage or
// requests stays open until that is confirmed, and is then finalized with the rows it has.
// A failed fetch does not reopen an hour that was confirmed empty.
func (l Limits) NextState(before Entry, result FetchResult, pinned, now time.Time) State {
	switch {
	case result.Failed && before.State == Empty:
		return Empty
	case result.Failed:
		return Failed
	case !result.complete() && !l.confirms(before, result):
		return Open
	case result.Items == 0 && !before.stored():
		return Empty
	case l.Finalizes(before.Hour, pinned, now):
		return Final
	default:
		return Open
	}
}

// LateRows returns the number of fetched rows that may have arrived after their
// charges were finalized. That is every row if the hour was confirmed empty, and
// otherwise changedFinal, the number that differ from stored final rows.
func LateRows(before Entry, result FetchResult, changedFinal int64) int64 {
	if before.State == Empty && !before.stored() {
		return result.Items
	}
	return changedFinal
}
