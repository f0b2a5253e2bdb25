package series

import (
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// An excess is a rise that a counter has taken back without a reset, too late to leave it out. The
// hour of the rise may have billed it, and can be final.
type excess struct {
	amount decimal.Decimal
	rose   int64 // When the counter rose, or the start of that hour.
}

func (e excess) doubt(start int64) Doubt {
	return Doubt{
		Cause: Overbilled, AtStake: e.amount, UnknownMinutes: int(max(start-e.rose+minuteMillis-1, 0) / minuteMillis),
		Detail: "took back a jump that may have been billed; check the exporter, and credit the excess",
	}
}

// A crossing is the hour in which a counter last rose above the value that it falls to. It is
// evidence of a jump that precedes the raw samples.
type crossing struct {
	low          decimal.Decimal
	below, above Sample // The last values of two hours, at their ends. They are zero if there is no such hour.
}

// newCrossing returns nil unless the samples fall in the hour.
func newCrossing(samples []Sample, b bounds) *crossing {
	for i, sample := range samples {
		if b.inHour(sample.At) && fallsAt(samples, i) {
			return &crossing{low: sample.Value}
		}
	}
	return nil
}

// add takes the last value of a copy in each earlier hour.
func (c *crossing) add(hourly []Sample) {
	i := lastAtMost(hourly, c.low)
	if i >= 0 && i+1 < len(hourly) && hourly[i].At > c.below.At {
		c.below = hourly[i]
		c.above = hourly[i+1]
	}
}

// findExcess judges a fall that is neither a reset nor a dip.
func (s *screen) findExcess(low Sample, unchanged bool) {
	if !s.inHour(low.At) || s.recent(low.At) || s.takesBackTop(low) {
		return
	}
	base, rose, found := s.undoneJump(low)
	if !found {
		base, rose, found = s.undoneStep(low)
	}
	if !found || s.starts.within(base.At, low.At) || base.Value.Sign() == 0 && !unchanged {
		return // A restart can explain it.
	}
	s.excess.amount = s.excess.amount.Add(s.top().Value.Sub(low.Value))
	if s.excess.rose == 0 {
		s.excess.rose = rose
	}
}

// undoneJump returns the sample before a jump, if low continues the course from it.
func (s *screen) undoneJump(low Sample) (base Sample, rose int64, found bool) {
	kept := s.kept[s.epoch:]
	i := lastAtMost(kept, low.Value)
	c := s.crossing
	crossed := c != nil && c.above.At != 0 && c.low.Equal(low.Value) && (s.epoch == 0 || kept[0].At <= c.above.At)
	var spike Sample
	switch {
	case i >= 0 && (!crossed || kept[i+1].At-kept[i].At <= hourMillis): // A longer step spans hours that were not read.
		base = kept[i]
		spike = kept[i+1]
		rose = spike.At
	case crossed:
		base = c.below
		spike = c.above
		rose = spike.At - hourMillis
	default:
		return Sample{}, 0, false
	}
	return base, rose, s.pace.jumps(base, spike) && !s.pace.jumps(base, low)
}

// undoneStep returns the sample before the last step that is as large as the fall. If the counter
// has meanwhile outgrown that step, it has set the pace and so is no jump.
func (s *screen) undoneStep(low Sample) (base Sample, rose int64, found bool) {
	fall := s.top().Value.Sub(low.Value)
	for i := len(s.kept) - 1; i > s.epoch; i-- {
		base = s.kept[i-1]
		if step := s.kept[i]; step.Value.Sub(base.Value).Cmp(fall) >= 0 && step.At-base.At <= trailMillis {
			return base, step.At, base.Value.Cmp(low.Value) <= 0
		}
	}
	return Sample{}, 0, false
}
