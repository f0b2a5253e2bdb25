package series

import (
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// A screen reduces the samples of one copy of a counter to their lowest reading. It removes
// dips and spikes, so that each fall that remains is a reset or a new base.
//
// Two consecutive hours both judge the samples near their boundary. The rules therefore never
// lower a level that the previous hour may have billed.
type screen struct {
	bounds

	samples   []Sample
	starts    *starts
	hasCopies bool
	crossing  *crossing // Nil unless the counter falls in the hour.
	pace      pace

	kept    []Sample
	epoch   int            // The index in kept of the first sample since the last reset.
	rebased map[int64]bool // The times of the kept samples whose step must not be billed.
	resets  int            // Since the start of the lead.

	uncounted decimal.Decimal
	dropped   decimal.Decimal // The part of uncounted that real usage explains as well as a fault does.
	doubt     Doubt           // Without a Cause if there is none.
	excess    excess
}

func (s *screen) run() {
	s.pace = paceOf(s.samples, s.bounds)
	for i := 0; i < len(s.samples); {
		next := s.samples[i]
		if len(s.kept) > 0 && next.Value.Cmp(s.top().Value) < 0 {
			i = s.fall(i)
			continue
		}
		s.kept = append(s.kept, next)
		i++
	}
	s.dropUnconfirmedJump()
	if s.fallsRepeatedly() {
		s.keepHighestTrack()
	}
}

func (s *screen) top() Sample { return s.kept[len(s.kept)-1] }

// fall judges samples[i], which is below the last kept one. It returns the index to continue at.
func (s *screen) fall(i int) int {
	low := s.samples[i]
	started, hasStart := s.starts.latest(low.At)
	unchanged := hasStart && started <= s.kept[s.epoch].At

	if first, found := s.finalJump(); found {
		s.takeBack(first, i)
		return i
	}
	top := s.top()
	reachable := s.pace.reaches(top, low)
	if hasStart && !unchanged && started > top.At-clockSlack && (reachable || atMostHalf(low.Value, top.Value)) {
		return s.reset(i)
	}
	if first, found := s.spikeAbove(low); found {
		s.takeBack(first, i)
		return i
	}

	end, returns := s.endOfDip(i)
	if !returns && (unchanged || !reachable) {
		s.findExcess(low, unchanged)
	}
	switch {
	case returns:
		s.skipDip(i, end, reachable && !unchanged)
		return end
	case s.recent(low.At) && (s.inHour(low.At) || s.inHour(top.At) && s.takesBackTop(low)):
		s.leaveUnconfirmed(low)
		return len(s.samples)
	case s.beginsWithSpike(low, unchanged):
		s.report(top.At, top.Value, reachable)
		s.kept = s.kept[:0]
		return i
	case s.takesBackTop(low) && (top.At >= s.start || low.At < s.start):
		s.report(top.At, top.Value.Sub(low.Value), low.At >= s.end)
		s.report(low.At, top.Value, reachable && !unchanged)
		s.kept[len(s.kept)-1].Value = low.Value
		return i
	case unchanged || s.takesBackTop(low):
		s.report(low.At, low.Value, reachable)
		s.reportRises(s.samples[i:end])
		return end
	case !reachable:
		s.rebase(low.At)
		s.epoch = len(s.kept)
		s.kept = append(s.kept, low)
		return i + 1
	}
	return s.reset(i)
}

func (s *screen) reset(i int) int {
	if s.samples[i].At >= s.start-leadMillis && s.samples[i].Value.Sign() > 0 {
		s.resets++
	}
	s.epoch = len(s.kept)
	s.kept = append(s.kept, s.samples[i])
	return i + 1
}

// finalJump returns the index of a jump that ends the kept samples and is not confirmed. A brief
// repetition confirms a jump unless it is absurd, or the counter was idle.
func (s *screen) finalJump() (first int, found bool) {
	top := s.top()
	first = len(s.kept) - 1
	if first > s.epoch && s.pace.jumps(s.kept[first-1], top) {
		return first, true
	}
	first = s.epoch + plateauStart(s.kept[s.epoch:])
	if first == s.epoch {
		return first, false
	}
	brief := top.At-s.kept[first].At < trailMillis/2
	if brief && (s.idleUntil(first-1) || s.youngAndIdleUntil(first-1)) && s.pace.jumps(s.kept[first-1], s.kept[first]) {
		return first, true
	}
	return first, (brief || len(s.kept)-first <= 2) && s.pace.absurd(s.kept[first-1], s.kept[first])
}

// idleUntil reports whether the counter had the value of kept[i] for the [Trail] before it.
func (s *screen) idleUntil(i int) bool {
	earlier := between(s.kept[s.epoch:i], 0, s.kept[i].At-trailMillis+1)
	return len(earlier) > 0 && earlier[len(earlier)-1].Value.Equal(s.kept[i].Value)
}

// youngAndIdleUntil reports whether the counter has not changed from its first sample to kept[i],
// which is a later one within the [Trail].
func (s *screen) youngAndIdleUntil(i int) bool {
	return i > s.epoch && s.kept[s.epoch].Value.Equal(s.kept[i].Value) && !s.idleUntil(i)
}

// spikeAbove returns the index of the first kept sample of a jump that low takes back.
func (s *screen) spikeAbove(low Sample) (int, bool) {
	first := s.epoch + lastAtMost(s.kept[s.epoch:], low.Value) + 1
	if first == s.epoch {
		return 0, false
	}
	base := s.kept[first-1]
	spike := s.kept[first]
	if !s.pace.jumps(base, spike) && (s.pace.known || !doubles(base, spike) || low.Value.Sign() == 0) {
		return 0, false
	}
	if low.At-spike.At <= trailMillis {
		return first, true
	}
	billedBefore := spike.At < s.start && low.At >= s.start
	restarted := base.Value.Sign() == 0 && s.pace.jumps(base, low) // Both values are bursts from zero.
	return first, !billedBefore && !restarted && !s.pace.reaches(s.top(), low)
}

// takeBack removes the kept samples from first on, because samples[i] is below them. It reports
// the rise unless it was evidently a spike, or the series regains it within the hour.
func (s *screen) takeBack(first, i int) {
	top := s.top()
	low := s.samples[i]
	base := s.kept[first-1]
	rise := top.Value.Sub(base.Value)
	end, returns := s.endOfDip(i)
	switch {
	case returns:
		s.report(s.kept[first].At, rise, s.samples[end].At >= s.end)
	case s.resumes(base, i):
	case base.Value.Sign() > 0 && low.Value.Cmp(base.Value) > 0 && !s.pace.jumps(base, low) && low.At-s.kept[first].At <= trailMillis:
		s.report(s.kept[first].At, rise, s.pace.reaches(top, low)) // It continues from base.
	case s.pace.reaches(top, low) || low.Value.Cmp(base.Value) < 0 || low.At-s.kept[first].At > trailMillis:
		s.drop(s.kept[first].At, rise)
	}
	s.kept = s.kept[:first]
}

// resumes reports whether the series leaps from samples[i] back to its course from base.
func (s *screen) resumes(base Sample, i int) bool {
	low := s.samples[i]
	return low.Value.Cmp(base.Value) < 0 && slices.ContainsFunc(between(s.samples, low.At, low.At+trailMillis), func(back Sample) bool {
		return back.Value.Cmp(base.Value) >= 0 && s.pace.jumps(low, back) && !s.pace.jumps(base, back)
	})
}

// drop reports an amount that a burst and a restart would explain.
func (s *screen) drop(at int64, amount decimal.Decimal) {
	if s.inHour(at) {
		s.uncounted = s.uncounted.Add(amount)
		s.dropped = s.dropped.Add(amount)
	}
}

// takesBackTop reports whether low undoes no more than the last step, soon after it.
func (s *screen) takesBackTop(low Sample) bool {
	last := len(s.kept) - 1
	return last > s.epoch && low.Value.Cmp(s.kept[last-1].Value) >= 0 && low.At-s.kept[last].At <= trailMillis
}

// beginsWithSpike reports whether the kept samples are the first that were read, and far above
// a series that did not restart. With copies, a single first sample would raise their level.
func (s *screen) beginsWithSpike(low Sample, unchanged bool) bool {
	if s.epoch > 0 || low.At-s.kept[0].At > trailMillis || low.Value.Sign() == 0 {
		return false
	}
	if s.hasCopies && len(s.kept) == 1 && s.kept[0].At >= s.start {
		return true
	}
	return unchanged && s.kept[0].Value.Float64() > tolerance*low.Value.Float64()
}

// endOfDip returns the index at which the series is back at its level before samples[i], or has
// a new start time, or ends. returns is true if it continues at that level without having
// grown to it from zero.
func (s *screen) endOfDip(i int) (end int, returns bool) {
	top := s.top()
	low := s.samples[i]
	before := low
	for end = i + 1; end < len(s.samples); end++ {
		back := s.samples[end]
		if s.starts.within(low.At, back.At) {
			return end, false
		}
		if back.Value.Cmp(top.Value) < 0 {
			before = back
			continue
		}
		if s.interruptsDip(before, end) {
			continue
		}
		step := back.Value.Sub(before.Value)
		atOnce := top.Value.Sub(low.Value).Cmp(step.Add(step)) <= 0
		shallow := !atMostHalf(low.Value, top.Value) && (back.At-low.At <= trailMillis || !s.pace.reaches(top, low))
		return end, atOnce || shallow
	}
	return end, false
}

// interruptsDip reports whether the lower series continues from before soon after samples[i].
func (s *screen) interruptsDip(before Sample, i int) bool {
	soon := between(s.samples, s.samples[i].At, s.samples[i].At+trailMillis)
	n := slices.IndexFunc(soon, func(after Sample) bool { return after.Value.Cmp(s.top().Value) < 0 })
	return n >= 0 && before.Value.Sign() > 0 && soon[n].Value.Cmp(before.Value) >= 0
}

// skipDip accounts for samples[first:end], after which the series is back at its level.
// mayBeReset means that a restart and a burst would explain them too.
func (s *screen) skipDip(first, end int, mayBeReset bool) {
	top := s.top()
	low := s.samples[first]
	back := s.samples[end]
	long := back.At-low.At > trailMillis
	continues := s.pace.jumps(s.samples[end-1], back) && !s.pace.jumps(top, back)
	switch {
	case !mayBeReset:
	case !continues && atMostHalf(low.Value, top.Value):
		s.drop(back.At, top.Value)
	default:
		s.report(back.At, top.Value, long || !continues)
	}
	if long {
		s.reportRises(s.samples[first:end])
	}
	// The previous hour may have billed the dip as a restarted counter.
	billedBefore := slices.ContainsFunc(s.samples[first:end], func(d Sample) bool { return d.At < s.start && d.Value.Sign() > 0 })
	if billedBefore && (long || mayBeReset) {
		s.rebase(back.At)
	}
}

// dropUnconfirmedJump removes a jump that later samples can still take back, or that ends the series.
func (s *screen) dropUnconfirmedJump() {
	for i := 1; i < len(s.kept); i++ {
		jump := s.kept[i]
		if s.inHour(jump.At) && s.recent(jump.At) && s.pace.jumps(s.kept[i-1], jump) {
			s.leaveUnconfirmed(jump)
			s.doubt.AtStake = jump.Value.Sub(s.kept[i-1].Value)
			s.kept = s.kept[:i]
			return
		}
	}
	first, found := s.finalJump()
	if !found {
		return
	}
	rise := s.top().Value.Sub(s.kept[first-1].Value)
	if first < len(s.kept)-1 && s.youngAndIdleUntil(first-1) {
		s.report(s.kept[first].At, rise, true) // Short pods do that too often for a doubt.
	} else {
		s.drop(s.kept[first].At, rise)
	}
	s.kept = s.kept[:first]
}

func (s *screen) leaveUnconfirmed(sample Sample) {
	minutes := max(s.end-sample.At, 0)/minuteMillis + 1
	s.doubt = Doubt{Cause: Unconfirmed, UnknownMinutes: int(minutes), Detail: "has a fall or jump that the next samples must confirm"}
}

func (s *screen) rebase(at int64) {
	if s.rebased == nil {
		s.rebased = map[int64]bool{}
	}
	s.rebased[at] = true
}

// report adds an amount to what is uncounted if it may be real usage of the hour.
func (s *screen) report(at int64, amount decimal.Decimal, mayBeReal bool) {
	if mayBeReal && s.inHour(at) {
		s.uncounted = s.uncounted.Add(amount)
	}
}

func (s *screen) reportRises(skipped []Sample) {
	for i := 1; i < len(skipped); i++ {
		rise := skipped[i].Value.Sub(skipped[i-1].Value)
		s.report(skipped[i].At, rise, rise.Sign() > 0)
	}
}
