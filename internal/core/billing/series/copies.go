package series

import (
	"cmp"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// maxCompared limits the counters of a family that each one is compared with.
const maxCompared = 8

// A profile is what a counter did in the hour, to detect copies that the meter does not declare.
type profile struct {
	counter *counter
	total   decimal.Decimal
	step    float64 // The largest increase in a minute.
	busy    int     // The number of minutes with an increase.

	sampled [charge.MinutesPerHour]bool
	times   [charge.MinutesPerHour]int64   // Of the last sample of each sampled minute.
	levels  [charge.MinutesPerHour]float64 // After the last sample of each sampled minute.
}

// mergeUndeclaredCopies makes one counter of those that differ only in how they were scraped,
// and whose values follow each other.
func (c *Counters) mergeUndeclaredCopies() error {
	slices.SortStableFunc(c.all, func(a, b *counter) int {
		return cmp.Or(cmp.Compare(a.hashes.family, b.hashes.family), cmp.Compare(a.lastValue, b.lastValue))
	})
	var compared []*profile
	for i, one := range c.all {
		if i == 0 || c.all[i-1].hashes.family != one.hashes.family {
			compared = compared[:0]
		}
		isLast := i+1 == len(c.all) || c.all[i+1].hashes.family != one.hashes.family
		if one.carried || isLast && len(compared) == 0 {
			continue
		}
		current, err := c.profileOf(one)
		if err != nil {
			return err
		}
		if !c.mergeInto(compared, current) {
			compared = append(compared[max(len(compared)-maxCompared+1, 0):], current)
		}
	}
	c.all = slices.DeleteFunc(c.all, func(one *counter) bool { return len(one.parts) == 0 })
	return nil
}

// mergeInto merges a counter into the first of others that it is a copy of, if any.
func (c *Counters) mergeInto(others []*profile, p *profile) bool {
	const minBusyMinutes = 10
	reported := false
	for _, other := range others {
		if !p.follows(other) || p.isBeside(other) {
			continue
		}
		if !p.counter.hashes.isOtherTarget(other.counter.hashes) {
			other.absorb(p)
			return true
		}
		// Evenly loaded replicas of a server look alike too, so they are billed and only reported.
		if p.busy >= minBusyMinutes && !reported {
			c.summary.Copies.Add(Finding{p.total, 1, *p.counter.key})
			reported = true
		}
	}
	return false
}

func (p *profile) absorb(other *profile) {
	one := p.counter
	if one.merged == nil {
		one.merged = &mergedCopies{separate: p.total, onlyReplicas: true}
	}
	one.merged.separate = one.merged.separate.Add(other.total)
	one.merged.onlyReplicas = one.merged.onlyReplicas && one.hashes.unreplicated == other.counter.hashes.unreplicated
	if other.counter.first < one.first {
		one.first = other.counter.first
		one.fromZero = other.counter.fromZero
	}
	one.parts = append(one.parts, other.counter.parts...)
	other.counter.parts = nil
}

// mergedCopies describes undeclared copies that are billed once.
type mergedCopies struct {
	separate     decimal.Decimal // The sum of their increases.
	onlyReplicas bool            // They differ only in labels that name a replica.
}

// reportCopies records what undeclared copies would have added. Replicas hold no hour, because
// Thanos returns them for every series.
func (w *walk) reportCopies() {
	excess := w.merged.separate
	for _, increase := range &w.minutes {
		excess = excess.Sub(increase)
	}
	switch {
	case excess.Sign() <= 0:
	case w.merged.onlyReplicas:
		w.uncounted = w.uncounted.Add(excess)
	default:
		w.doubts = append(w.doubts, Doubt{
			Cause: SuspectedCopy, AtStake: excess,
			Detail: "follows another that differs only in how it was scraped; list the differing labels in ignoreLabels if they are copies, or in distinctLabels",
		})
	}
}

func (c *Counters) profileOf(one *counter) (*profile, error) {
	p := &profile{counter: one}
	w, err := c.walk(one, p)
	if err != nil {
		return nil, err
	}
	for _, increase := range &w.minutes {
		p.total = p.total.Add(increase)
		p.step = max(p.step, increase.Float64())
		p.busy += increase.Sign()
	}
	return p, nil
}

// follows reports whether two counters have the same values, apart from a minute's delay, and
// whether that is more than chance.
func (p *profile) follows(other *profile) bool {
	const (
		minBusyMinutes = 3
		manySteps      = 100
		minutesPerMiss = 10 // Copies can disagree around a reset.
	)
	step := max(p.step, other.step)
	shared := 0
	missed := 0
	level := 0.0
	for minute := range p.levels {
		if !p.sampled[minute] || !other.sampled[minute] {
			continue
		}
		shared++
		level = max(level, p.levels[minute])
		if !other.passes(minute, p.levels[minute], step) {
			missed++
		}
	}
	if shared == missed || step == 0 {
		return false
	}
	if p.counter.hashes.source == other.counter.hashes.source {
		return missed <= 3*(shared-missed) // One copy can be faulty for much of the hour.
	}
	return missed*minutesPerMiss <= shared && (min(p.busy, other.busy) >= minBusyMinutes || level > manySteps*step)
}

// isBeside reports whether two counters that differ only in a replica label come from one scrape
// and have different values. The label then names a replica of the application, as with Ray Serve:
// replicas of Prometheus scrape at different times.
func (p *profile) isBeside(other *profile) bool {
	if p.counter.hashes.unreplicated != other.counter.hashes.unreplicated {
		return false
	}
	shared := 0
	different := 0
	for minute, at := range p.times {
		if !p.sampled[minute] || !other.sampled[minute] {
			continue
		}
		if at != other.times[minute] {
			return false
		}
		shared++
		if p.levels[minute] != other.levels[minute] {
			different++
		}
	}
	return 2*different > shared
}

// passes reports whether the counter has a level within a minute of the given one.
func (p *profile) passes(minute int, level, step float64) bool {
	own := p.levels[minute]
	before := own - step
	if minute > 0 && p.sampled[minute-1] {
		before = p.levels[minute-1]
	}
	after := own + step
	if minute+1 < len(p.levels) && p.sampled[minute+1] {
		after = p.levels[minute+1]
	}
	return min(before, own, after) <= level && level <= max(before, own, after)
}
