package series

import (
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
)

const hourMillis = charge.MinutesPerHour * minuteMillis

// Gaps calls visit with the identifying labels of the counters that need earlier samples, at
// most size at a time: those without a recent sample before the hour, irregular ones, and those
// whose first increase is compared with the previous hour's minimum.
func (c *Counters) Gaps(size int, visit func([]Labels) error) error {
	wanting := slices.DeleteFunc(slices.Clone(c.all), func(one *counter) bool { return !c.wantsEarlier(one) })
	return c.eachBatch(wanting, size, visit)
}

func (c *Counters) eachBatch(counters []*counter, size int, visit func([]Labels) error) error {
	for batch := range slices.Chunk(counters, size) {
		labels := make([]Labels, len(batch))
		for i, one := range batch {
			var err error
			if labels[i], err = c.labels(one.labels); err != nil {
				return err
			}
		}
		if err := visit(labels); err != nil {
			return err
		}
	}
	return nil
}

func (c *Counters) wantsEarlier(one *counter) bool {
	return one != nil && one.last >= c.start && (!one.anchored || one.irregular || one.ending || one.stretched)
}

// HoursToRead takes the last value of a series in each hour before this one. It returns the ends
// of the hours whose samples its counter needs, in Unix milliseconds.
func (c *Counters) HoursToRead(hourly *Series) []int64 {
	id, _ := c.identify(hourly.Labels)
	one := c.byID[id]
	if !c.wantsEarlier(one) {
		return nil
	}
	var ends []int64
	if !one.anchored {
		// The last range can have just the sample at the start of the hour, which is not earlier.
		for _, sample := range hourly.Samples[max(len(hourly.Samples)-2, 0):] {
			ends = append(ends, sample.At)
		}
		for _, sample := range hourly.Invalid {
			ends = append(ends, sample.At)
		}
	}
	if one.irregular || one.ending || one.stretched {
		ends = append(ends, c.start)
	}
	if !one.irregular {
		return ends
	}
	if one.crossing != nil {
		one.crossing.add(hourly.Samples)
	}
	// A process that has not restarted has not been reset either, however long its dip is.
	before := c.start
	for _, sample := range slices.Backward(between(hourly.Samples, c.historyOf(one)+leadMillis+1, c.start)) {
		before = sample.At
		if sample.Value.Float64() > one.lowest {
			break
		}
	}
	return append(ends, before, min(before+hourMillis, c.start))
}

// historyOf returns the time from which the samples of an irregular counter are evidence.
func (c *Counters) historyOf(one *counter) int64 {
	from := c.start - hourMillis - leadMillis
	if started, known := one.starts.latest(c.start); known {
		return min(from, started)
	}
	return from
}

// AddEarlier adds the result of a search for samples before the hour. each must call add for every
// series in the result. Search the most recent period first: a counter that is found has its
// starting value, and later searches ignore it unless it is irregular.
func (c *Counters) AddEarlier(each func(add func(*Series) error) error) error {
	var found []*counter
	err := each(func(s *Series) error {
		id, _ := c.identify(s.Labels)
		one := c.byID[id]
		if !c.wantsEarlier(one) {
			return nil
		}
		from := int64(0)
		if one.anchored {
			from = c.historyOf(one)
		}
		s.Samples = between(s.Samples, from, c.start)
		if len(s.Samples) == 0 {
			return nil
		}
		found = append(found, one)
		if len(found) > MaxRead {
			return errTooManySeries
		}
		return c.addPart(one, s)
	})
	for _, one := range found {
		one.returned = one.returned || !one.anchored
		one.anchored = true
	}
	return err
}
