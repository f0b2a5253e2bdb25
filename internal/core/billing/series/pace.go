package series

import (
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// tolerance is by what factor a counter may exceed its highest known rate before a step is a jump.
const tolerance = 10

// A pace is how fast a counter can rise, judged by its own samples. It only classifies
// samples, so floating point does not affect any amount.
type pace struct {
	rate   float64 // Per millisecond.
	known  bool
	events bool // All values are whole numbers, so an idle counter can still rise by a few.
}

// allows reports whether the counter can rise by amount within millis.
func (p pace) allows(amount decimal.Decimal, millis int64) bool {
	usual := p.rate * float64(millis)
	if p.events {
		usual = max(usual, 1)
	}
	return amount.Float64() <= tolerance*usual
}

// jumps reports whether the step between two samples is too large for a known pace.
func (p pace) jumps(from, to Sample) bool {
	return p.known && !p.allows(to.Value.Sub(from.Value), to.At-from.At)
}

// absurd reports whether a step doubles the value, and is a jump even at a hundred times the pace.
// An idle counter has no pace to compare with.
func (p pace) absurd(from, to Sample) bool {
	const hundredth = 10_000 // In micros.
	part := to.Value.Sub(from.Value).Mul(decimal.FromMicros(hundredth))
	return p.rate > 0 && doubles(from, to) && !p.allows(part, to.At-from.At)
}

// reaches reports whether a counter that restarted after top can have the value of s.
func (p pace) reaches(top, s Sample) bool {
	if !p.known {
		return atMostHalf(s.Value, top.Value)
	}
	return p.allows(s.Value, s.At-top.At)
}

func atMostHalf(part, whole decimal.Decimal) bool { return part.Add(part).Cmp(whole) <= 0 }

func rateOf(from, to Sample) float64 {
	return to.Value.Sub(from.Value).Float64() / float64(to.At-from.At)
}

func fallsAt(samples []Sample, i int) bool {
	return i > 0 && samples[i].Value.Cmp(samples[i-1].Value) < 0
}

func hasFall(samples []Sample) bool {
	for i := range samples {
		if fallsAt(samples, i) {
			return true
		}
	}
	return false
}

func countsEvents(samples []Sample) bool {
	return !slices.ContainsFunc(samples, func(s Sample) bool { return !s.Value.IsWhole() })
}

// paceOf returns the highest rate among the steps that need no judgement themselves.
func paceOf(samples []Sample, b bounds) pace {
	p := pace{events: countsEvents(samples)}
	disputed := disputedSteps(samples)
	for i := 1; i < plateauStart(samples); i++ {
		if disputed != nil && disputed[i] || b.recent(samples[i].At) {
			continue
		}
		// A step that doubles the value can be the return from a dip that began before the samples.
		if (disputed != nil || samples[i].At < b.start) && doubles(samples[i-1], samples[i]) {
			continue
		}
		p.rate = max(p.rate, rateOf(samples[i-1], samples[i]))
		p.known = true
	}
	return p
}

// plateauStart returns the index of the first of the equal values that end the samples. If it is
// the first of all, it returns that of the last, because an idle counter has a pace too.
func plateauStart(samples []Sample) int {
	last := len(samples) - 1
	for i := last; i > 0; i-- {
		if !samples[i-1].Value.Equal(samples[i].Value) {
			return i
		}
	}
	return last
}

func doubles(from, to Sample) bool { return to.Value.Sign() > 0 && atMostHalf(from.Value, to.Value) }

// disputedSteps marks each fall, the step before it, the step that it takes back and the step
// that makes up for it, by the index of their later sample. It returns nil without a fall.
func disputedSteps(samples []Sample) []bool {
	if !hasFall(samples) {
		return nil
	}
	disputed := make([]bool, len(samples))
	for i, low := range samples {
		if !fallsAt(samples, i) {
			continue
		}
		disputed[plateauStart(samples[:i])] = true
		disputed[i] = true
		disputed[lastAtMost(samples[:i], low.Value)+1] = true
		level := samples[i-1].Value
		if n := slices.IndexFunc(samples[i:], func(s Sample) bool { return s.Value.Cmp(level) >= 0 }); n >= 0 {
			disputed[i+n] = true
		}
	}
	return disputed
}

// lastAtMost returns the index of the last sample that does not exceed value, or -1.
func lastAtMost(samples []Sample, value decimal.Decimal) int {
	for i, s := range slices.Backward(samples) {
		if s.Value.Cmp(value) <= 0 {
			return i
		}
	}
	return -1
}

// hasOutlier reports whether one step of a rising series is far above all others, or doubles
// the value. It can be the return from a dip that began before the samples.
func hasOutlier(samples []Sample) bool {
	idle := pace{known: true, events: countsEvents(samples)}
	others := idle
	highest := 0.0
	steepest := 0
	for i := 1; i < len(samples); i++ {
		if doubles(samples[i-1], samples[i]) && idle.jumps(samples[i-1], samples[i]) {
			return true
		}
		rate := rateOf(samples[i-1], samples[i])
		others.rate = max(others.rate, min(rate, highest))
		if rate > highest {
			highest = rate
			steepest = i
		}
	}
	return steepest > 0 && others.jumps(samples[steepest-1], samples[steepest])
}
