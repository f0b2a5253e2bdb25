package series

import (
	"cmp"
	"slices"
)

// A tenure is a stretch of samples without a gap. The exporter of a device, such as a GPU, labels
// one counter with whichever pod uses it, so a series' gap can hold the tenure of another.
type tenure struct {
	holder      *counter // Nil if it has no samples around the hour.
	user        uint64   // See [labelHashes].
	first, last Sample
}

// tenures are the ended tenures of each device. They are sorted by sort.
type tenures map[uint64][]tenure

// add records the tenures in samples that end before a time.
func (all tenures) add(one *counter, samples []Sample, before int64) {
	interval := leadMillis
	for i := 1; i < len(samples); i++ {
		interval = min(interval, samples[i].At-samples[i-1].At)
	}
	first := 0
	for i, last := range samples {
		if i+1 < len(samples) && 2*(samples[i+1].At-last.At) <= 5*interval {
			continue
		}
		if last.At < before {
			all[one.hashes.device] = append(all[one.hashes.device], tenure{holder: one, user: one.hashes.user, first: samples[first], last: last})
		}
		first = i + 1
	}
}

// sort also removes the exporters that have several counters at once, which a device has not.
func (all tenures) sort() {
	for device, list := range all {
		slices.SortStableFunc(list, func(a, b tenure) int { return cmp.Compare(a.first.At, b.first.At) })
		longest := list[0]
		for _, t := range list[1:] {
			if t.isBeside(longest) {
				delete(all, device)
				break
			}
			if t.last.At > longest.last.At {
				longest = t
			}
		}
	}
}

// isBeside reports whether a tenure overlaps an earlier one in time, but not in its values.
func (t tenure) isBeside(earlier tenure) bool {
	if t.holder == earlier.holder || min(t.last.At, earlier.last.At)-t.first.At <= maxSkew {
		return false
	}
	below := func(a, b tenure) bool {
		return a.first.Value.Cmp(b.first.Value) < 0 && a.last.Value.Cmp(b.first.Value) < 0 && a.last.Value.Cmp(b.last.Value) < 0
	}
	return below(t, earlier) || below(earlier, t)
}

// lent reports whether another workload held a counter's device between two of its samples, with
// values that lie between theirs.
func (all tenures) lent(one *counter, from, to Sample) bool {
	list := all[one.hashes.device]
	i, _ := slices.BinarySearchFunc(list, from.At+1, func(t tenure, at int64) int { return cmp.Compare(t.first.At, at) })
	for _, t := range list[i:min(i+maxRelatives, len(list))] {
		if t.first.At >= to.At {
			return false
		}
		within := t.first.Value.Cmp(from.Value) >= 0 && t.last.Value.Cmp(from.Value) > 0 && t.last.Value.Cmp(to.Value) <= 0
		// Series that return from an outage together were exported side by side.
		beside := t.holder != nil && t.holder.returned && t.holder.resumed == to.At
		if t.user != one.hashes.user && t.last.At < to.At && within && !beside {
			return true
		}
	}
	return false
}

// rebaseLent marks the steps of a counter during which another workload held its device. The
// first sample is a step from the counter's start.
func (all tenures) rebaseLent(one *counter, samples []copySample) {
	if len(samples) == 0 || len(all[one.hashes.device]) == 0 {
		return
	}
	started, _ := one.starts.latest(samples[0].At)
	from := Sample{At: started - 1}
	for i, to := range samples {
		samples[i].rebased = to.rebased || all.lent(one, from, to.Sample)
		from = to.Sample
	}
}

// Devices calls visit with the labels of the devices whose counters have returned after a gap
// that began before the lead, at most size at a time. Pass their series to AddHolder.
func (c *Counters) Devices(size int, visit func([]Labels) error) error {
	seen := map[uint64]bool{}
	var returned []*counter
	for _, one := range c.all {
		if one.returned && one.hashes.device != 0 && !seen[one.hashes.device] {
			seen[one.hashes.device] = true
			returned = append(returned, one)
		}
	}
	return c.eachBatch(returned, size, func(batch []Labels) error {
		for i, ls := range batch {
			batch[i] = slices.DeleteFunc(ls, func(l Label) bool { return c.namesWorkload(l.Name) })
		}
		return visit(batch)
	})
}

// AddHolder adds the last value of a series in each hour before this one. It ignores a series
// that has samples in the lead, because its tenure is known or continues.
func (c *Counters) AddHolder(s *Series) error {
	id, labels := c.identify(s.Labels)
	holder := c.byID[id]
	if holder != nil && !holder.returned {
		return nil
	}
	c.holders++
	if c.holders > MaxRead {
		return errTooManySeries
	}
	hashes := c.hashesOf(labels)
	for i, sample := range s.Samples {
		if i == 0 || !sample.Value.Equal(s.Samples[i-1].Value) {
			c.tenures[hashes.device] = append(c.tenures[hashes.device], tenure{holder: holder, user: hashes.user, first: sample, last: sample})
		}
	}
	return nil
}
