package series

import (
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// maxSkew is how far the timestamps of two copies may disagree, in milliseconds.
const maxSkew = minuteMillis

type copySample struct {
	Sample

	copy int // An index of the counter's parts.
}

// A walk adds up the increases of one counter.
//
// Copies are scraped at different times, so their merged values can fall without a reset.
// Therefore only a rise above the highest value so far is an increase, and only a fall
// within one copy is a reset. The samples from one reset to the next form an epoch.
type walk struct {
	*counter

	start int64 // The start of the hour.

	epoch            int
	level            decimal.Decimal // The highest value of the epoch.
	below            decimal.Decimal // The last value below the level, since that was reached.
	levelAt, epochAt int64

	minutes   [charge.MinutesPerHour]decimal.Decimal
	uncounted decimal.Decimal
}

// copyState is the last sample of a copy. Its epoch is zero before the first.
type copyState struct {
	epoch int
	value decimal.Decimal
}

func (w *walk) run(samples []copySample) {
	copies := make([]copyState, len(w.parts))
	for _, s := range samples {
		if own := &copies[s.copy]; w.step(s.Sample, *own) {
			*own = copyState{w.epoch, s.Value}
		}
	}
}

// step adds one sample, given the previous state of its copy. It returns false if the sample may
// predate the latest reset, and so does not belong to the current epoch.
func (w *walk) step(s Sample, own copyState) bool {
	increase := s.Value.Sub(w.level)
	switch {
	case w.epoch == 0 && w.fromZero:
		w.count(s.At, s.Value)
		w.begin(s.At)
	case w.epoch == 0:
		w.doubt(s.At, s.Value)
		w.begin(s.At)
	case own.epoch == w.epoch && (increase.Sign() < 0 && s.Value.Cmp(own.value) < 0):
		w.reset(s)
	case own.epoch < w.epoch && w.epoch > 1 && s.At-w.epochAt <= maxSkew && s.Value.Cmp(own.value) >= 0:
		return false // Another copy has seen a reset, which this value may precede.
	case increase.Sign() >= 0:
		w.count(s.At, increase)
		if w.restarted(s.At) {
			w.doubt(s.At, w.level)
		}
	case s.At-w.levelAt > maxSkew:
		w.doubt(s.At, s.Value) // The value fell, but no single copy shows a reset.
		w.begin(s.At)
	default:
		w.below = s.Value
		return true
	}
	w.level = s.Value
	w.levelAt = s.At
	w.below = decimal.Decimal{}
	return true
}

// restarted reports whether a start time suggests a reset after which the counter has passed
// its old value. That is no proof: cAdvisor derives start times from file times, which can change.
func (w *walk) restarted(at int64) bool {
	wait := int64(0)
	if len(w.parts) > 1 {
		wait = maxSkew // Give a copy whose clock is behind time to show the reset.
	}
	return w.starts.within(max(w.levelAt-wait, w.epochAt+maxSkew), at-wait)
}

func (w *walk) reset(s Sample) {
	// A low value of another copy may have followed this reset, and the previous hour, which
	// knew that copy's history, may have counted it.
	if s.Value.Cmp(w.below) >= 0 {
		w.doubt(s.At, w.below)
		s.Value = s.Value.Sub(w.below)
	}
	w.count(s.At, s.Value)
	w.begin(s.At)
}

func (w *walk) begin(at int64) {
	w.epoch++
	w.epochAt = at
}

func (w *walk) count(at int64, amount decimal.Decimal) {
	if at >= w.start {
		minute := &w.minutes[(at-w.start)/minuteMillis]
		*minute = minute.Add(amount)
	}
}

func (w *walk) doubt(at int64, amount decimal.Decimal) {
	if at >= w.start {
		w.uncounted = w.uncounted.Add(amount)
	}
}

// A profile holds a counter's increases in the hour and its last value, to detect copies.
type profile struct {
	family  uint64
	level   decimal.Decimal
	minutes [charge.MinutesPerHour]decimal.Decimal
}

// copied returns the sum of p's increases if p looks like a copy of other, and zero otherwise. Two
// counters look like copies if both rose in many minutes, by about the same total, and ended at
// about the same value.
func (p *profile) copied(other *profile) decimal.Decimal {
	const minBusyMinutes = 10
	if p.family != other.family {
		return decimal.Decimal{}
	}
	var sum, otherSum decimal.Decimal
	busy := 0
	for i, increase := range &p.minutes {
		sum = sum.Add(increase)
		otherSum = otherSum.Add(other.minutes[i])
		busy += increase.Sign()
	}
	step := slices.MaxFunc(p.minutes[:], decimal.Decimal.Cmp)
	near := func(a, b decimal.Decimal) bool { return a.Sub(b).Cmp(step) <= 0 && b.Sub(a).Cmp(step) <= 0 }
	if busy < minBusyMinutes || !near(p.level, other.level) || !near(sum, otherSum) {
		return decimal.Decimal{}
	}
	return sum
}
