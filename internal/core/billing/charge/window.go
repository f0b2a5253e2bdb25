package charge

import (
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// A Run holds the times that are fixed for the duration of a charge run.
type Run struct {
	// Hour is the start of the hour in progress.
	Hour time.Time

	// FinalBefore is the end of the hours whose usage of the built-in meters can no longer
	// change. It is never after Hour. If zero, no usage is final.
	FinalBefore time.Time

	// Custom holds the progress of each custom meter. A meter without an entry has no final hour.
	Custom map[meter.Name]MeterProgress
}

// MeterProgress says which hours of a custom meter can be finalized.
type MeterProgress struct {
	FinalBefore time.Time
	Declared    bool // Its quantities come from spec.quantities, so it needs no usage source.
}

// Windows are the hours that a run must write for one Subscription.
type Windows struct {
	// First and End delimit the closed hours, those that have ended, as [First, End).
	// The range is empty if End is not after First.
	First, End time.Time

	// Current is true if the hour in progress must be written too.
	Current bool
}

// Each calls do for every closed hour, oldest first, until it returns false.
func (w Windows) Each(do func(start time.Time) bool) {
	for h := w.First; h.Before(w.End); h = h.Add(hour.Length) {
		if !do(h) {
			return
		}
	}
}

// Within restricts the closed hours to [start, end).
func (w Windows) Within(start, end time.Time) Windows {
	w.First = hour.Later(w.First, start)
	w.End = hour.Earlier(w.End, end)
	return w
}

// Count returns the number of closed hours.
func (w Windows) Count() int {
	return max(0, int(w.End.Sub(w.First)/hour.Length))
}

// Windows returns the hours that a run must write. finalizedThrough is the latest
// final hour, or zero if there is none. The range covers the entire backlog and
// stops at the end of billing.
func (c Calculator) Windows(run Run, finalizedThrough time.Time) Windows {
	w := Windows{First: hour.Of(c.active.ActivatedAt), End: run.Hour}
	if next := finalizedThrough.Add(hour.Length); !finalizedThrough.IsZero() && next.After(w.First) {
		w.First = next
	}

	end, ended := c.end()
	if closed := hourAtOrAfter(end); ended && closed.Before(w.End) {
		w.End = closed
	}
	w.Current = !w.First.After(run.Hour) && (!ended || run.Hour.Before(end))
	return w
}

// Final reports whether the rows of a closed hour can be finalized: immediately if
// only a fee is charged, otherwise once all usage that it pays for is final. All rows of an hour
// are finalized together, because progress is stored as one timestamp per
// Subscription, its watermark.
func (c Calculator) Final(run Run, window time.Time) bool {
	return window.Before(c.finalEnd(run))
}

// finalEnd returns the end of the hours that the run can finalize.
func (c Calculator) finalEnd(run Run) time.Time {
	if c.expected && c.active.DeactivatedAt.Before(run.Hour) {
		run.Hour = hour.Of(c.active.DeactivatedAt)
	}
	end := run.Hour
	if c.metered && run.FinalBefore.Before(run.Hour) {
		end = run.FinalBefore
	}
	for _, m := range c.terms.Custom {
		if p, known := run.Custom[m.Name]; (!known || c.Uses(p)) && p.FinalBefore.Before(end) {
			end = p.FinalBefore
		}
	}
	if !c.heldFrom.IsZero() {
		end = hour.Earlier(end, c.heldFrom)
	}
	return end
}

// FinalThrough returns the new watermark: the start of the latest final hour in
// w. It returns false if no hour in w is final.
func (c Calculator) FinalThrough(run Run, w Windows) (time.Time, bool) {
	end := w.End
	if f := c.finalEnd(run); f.Before(end) {
		end = f
	}
	if !w.First.Before(end) {
		return time.Time{}, false
	}
	return end.Add(-hour.Length), true
}
