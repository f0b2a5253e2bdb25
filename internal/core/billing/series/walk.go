package series

import (
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// maxSkew is how far the timestamps of two copies may disagree, in milliseconds.
const maxSkew = minuteMillis

type copySample struct {
	Sample

	copy    int  // An index of the counter's parts.
	rebased bool // The step to this value must not be billed.
}

// A walk adds up the increases of one counter.
//
// Copies are scraped at different times, so their merged values can fall without a reset.
// Therefore only a rise above the highest value so far is an increase, and only a fall
// within one copy is a reset. The samples from one reset to the next form an epoch.
type walk struct {
	*counter

	start   int64    // The start of the hour.
	profile *profile // If not nil, it receives the levels.

	epoch            int
	level            decimal.Decimal // The highest value of the epoch.
	below            decimal.Decimal // The last value below the level, since that was reached.
	prior            decimal.Decimal // The level of the previous epoch.
	unproven         bool            // The epoch began without a reset within one copy.
	levelAt, epochAt int64

	minutes   [charge.MinutesPerHour]decimal.Decimal
	uncounted decimal.Decimal
	dropped   decimal.Decimal // See [screen].
	excess    excess
	doubts    []Doubt

	bridge  bridge          // The first increase of the hour, if it can have begun earlier.
	opening decimal.Decimal // What the counter has counted since its start, until the hour.
	spent   decimal.Decimal // The increases within the hour of the last sample before this hour.
}

// copyState is the last sample of a copy. Its epoch is zero before the first.
type copyState struct {
	epoch int
	value decimal.Decimal
}

func (w *walk) run(samples []copySample) {
	copies := make([]copyState, len(w.parts))
	for _, s := range samples {
		previous := w.levelAt
		if own := &copies[s.copy]; w.step(s, *own) {
			*own = copyState{w.epoch, s.Value}
		}
		if s.At < w.start {
			w.opening = w.level.Add(w.prior)
			if previous/hourMillis != w.levelAt/hourMillis { // An earlier hour may have covered this step.
				w.spent = decimal.Decimal{}
			}
		}
		if w.profile != nil && s.At >= w.start {
			minute := (s.At - w.start) / minuteMillis
			w.profile.sampled[minute] = true
			w.profile.times[minute] = s.At
			w.profile.levels[minute] = w.level.Float64()
		}
	}
}

// step adds one sample, given the previous state of its copy. It returns false if the sample may
// predate the latest reset, and so does not belong to the current epoch.
func (w *walk) step(s copySample, own copyState) bool {
	increase := s.Value.Sub(w.level)
	fell := own.epoch == w.epoch && increase.Sign() < 0 && s.Value.Cmp(own.value) < 0
	switch {
	case w.epoch == 0 && w.fromZero && !s.rebased:
		w.count(s.At, s.Value)
		w.begin(s.At)
	case w.epoch == 0 || fell && s.rebased:
		w.doubt(s.At, s.Value)
		w.begin(s.At)
	case fell:
		w.reset(s.Sample)
	case own.epoch < w.epoch && w.epoch > 1 && s.At-w.epochAt <= maxSkew && s.Value.Cmp(own.value) >= 0:
		return false // Another copy has seen a reset, which this value may precede.
	case increase.Sign() >= 0:
		w.rise(s, own)
	case s.At-w.levelAt > maxSkew:
		w.doubt(s.At, s.Value) // The value fell, but no single copy shows a reset.
		w.begin(s.At)
		w.unproven = true
	default:
		w.below = s.Value
		return true
	}
	w.level = s.Value
	w.levelAt = s.At
	w.below = decimal.Decimal{}
	return true
}

// rise adds a sample that is not below the level.
func (w *walk) rise(s copySample, own copyState) {
	increase := s.Value.Sub(w.level)
	certain := increase
	if w.deniesReset(s.Sample, own) {
		certain = increase.Sub(w.prior)
	}
	if s.rebased || certain.Sign() < 0 {
		certain = decimal.Decimal{}
	}
	w.count(s.At, certain)
	w.doubt(s.At, increase.Sub(certain))
	if w.restarted(s.At) {
		w.doubt(s.At, w.level)
	}
}

// deniesReset reports whether a sample continues the previous epoch, because the fall was a
// fault of another copy.
func (w *walk) deniesReset(s Sample, own copyState) bool {
	if w.epoch < 2 {
		return false
	}
	if 0 < own.epoch && own.epoch < w.epoch {
		return s.Value.Cmp(own.value) >= 0
	}
	return (own.epoch == 0 || w.unproven) && s.Value.Cmp(w.prior) >= 0 && atMostHalf(w.level, w.prior)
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
	w.prior = w.level
	w.unproven = false
}

func (w *walk) count(at int64, amount decimal.Decimal) {
	if at < w.start {
		w.spent = w.spent.Add(amount)
		return
	}
	minute := int((at - w.start) / minuteMillis)
	w.minutes[minute] = w.minutes[minute].Add(amount)
	if w.levelAt < w.start {
		w.bridge = bridge{from: w.levelAt, minute: minute, amount: amount, gap: w.epoch > 0 && w.levelAt < w.start-leadMillis}
	}
}

func (w *walk) doubt(at int64, amount decimal.Decimal) {
	if at >= w.start {
		w.uncounted = w.uncounted.Add(amount)
	}
}
