package series

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

const (
	// Lookback is how long before an hour a counter's previous sample is searched for.
	Lookback = 72 * time.Hour

	// MaxRead limits the series that are read with those that ended in the [Lead].
	MaxRead = 2 * meter.MaxSeries

	maxCopies = 100

	leadMillis = int64(Lead / time.Millisecond)
)

// Counters computes the increases of counters in an hour. Call AddStart for all start
// times, then Add for the samples from [Lead] before the hour on, then AddEarlier for the
// counters that Gaps returns, and finally Rows.
type Counters struct {
	table
	startTimes

	cAdvisor bool
	ignored  []string

	all     []*counter // In the order of the result.
	byID    map[digest]*counter
	read    int
	scratch struct {
		labels  Labels
		samples []Sample
		merged  []copySample
	}
}

// A counter is one or more series that are copies of each other.
type counter struct {
	key         *Key
	parts       []part
	first, last int64 // The times of its first and last sample.
	anchored    bool  // The counter's value at the start of the hour is known.
	labels      span  // Its identifying labels; not stored if it was anchored when first seen.
	carried     bool  // It only holds an increase that the previous hour missed; see Carry.
	order       int

	starts                                 *starts // Nil if unknown.
	family, shape, name, cgroup, container uint64  // Hashes; zero for a missing label.
	fromZero                               bool    // It started at zero, so its first sample is an increase.
}

// A part holds samples of one copy of a counter.
type part struct {
	copy    uint64
	samples span
}

// NewCounters returns an empty hour. s is the parsed query of d.
func NewCounters(d *Definition, s Selector, w Window, spool Spool) *Counters {
	return &Counters{
		table: newTable(d, w, spool), cAdvisor: s.cAdvisor(), ignored: slices.Concat(replicaLabels, d.IgnoreLabels),
		byID: map[digest]*counter{},
	}
}

// Add adds one series of raw samples. It modifies s.
func (c *Counters) Add(s *Series) error {
	c.read++
	if c.read > MaxRead {
		return errTooManySeries
	}
	s.Samples = between(s.Samples, c.start-leadMillis, c.end)
	s.Invalid = slices.DeleteFunc(s.Invalid, func(bad InvalidSample) bool { return bad.At < c.start || bad.At >= c.end })
	inHour := len(between(s.Samples, c.start, c.end))
	if inHour+len(s.Invalid) > 0 {
		if _, err := c.checker.Admit(s, c.start); err != nil {
			return err
		}
	}
	if len(s.Samples) == 0 {
		return nil
	}
	c.summary.Samples += int64(inHour)

	// A sample before the hour gives the starting value only if it is at least maxSkew into the
	// lead. Otherwise another copy could have a higher sample just before the lead, which was not
	// read.
	anchored := len(between(s.Samples, c.start-leadMillis+maxSkew, c.start)) > 0
	id, labels := c.identify(s.Labels)
	one := c.byID[id]
	if one == nil {
		one = &counter{
			key: c.intern(c.checker.key(labels)), first: s.Samples[0].At, order: len(c.all), starts: c.match(labels),
			family: familyOf(labels), shape: shapeOf(labels),
			name: hashText(labels.Get(NameLabel)), cgroup: hashText(labels.Get("id")), container: hashText(labels.Get("container")),
		}
		if !anchored {
			var err error
			if one.labels, err = c.putLabels(labels); err != nil {
				return err
			}
		}
		c.byID[id] = one
		c.all = append(c.all, one)
	}
	if len(one.parts) >= maxCopies {
		return fmt.Errorf("%w: series %s has more than %d copies; remove the labels that tell counters apart from ignoreLabels", ErrLimit, labels, maxCopies)
	}
	one.anchored = one.anchored || anchored
	return c.addPart(one, s)
}

func (c *Counters) identify(ls Labels) (digest, Labels) {
	c.scratch.labels = c.identifying(c.scratch.labels[:0], ls)
	return digestOf(c.scratch.labels), c.scratch.labels
}

// addPart stores the samples that can affect a minute's sum: the first, the last of each
// minute, and those around a reset.
func (c *Counters) addPart(one *counter, s *Series) error {
	all := s.Samples
	kept := c.scratch.samples[:0]
	one.first = min(one.first, all[0].At)
	one.last = max(one.last, all[len(all)-1].At)
	fell := true
	for i, sample := range all {
		falls := i+1 == len(all) || all[i+1].Value.Cmp(sample.Value) < 0
		if fell || falls || all[i+1].At/minuteMillis != sample.At/minuteMillis {
			kept = append(kept, sample)
		}
		fell = falls
	}
	c.scratch.samples = kept
	at, err := c.putSamples(kept)
	one.parts = append(one.parts, part{digestOf(s.Labels)[0], at})
	return err
}

// between returns the samples in [from, to).
func between(samples []Sample, from, to int64) []Sample {
	index := func(at int64) int {
		i, _ := slices.BinarySearchFunc(samples, at, func(s Sample, at int64) int { return cmp.Compare(s.At, at) })
		return i
	}
	return samples[index(from):index(to)]
}

// Gaps calls visit with the identifying labels of the counters that lack a recent sample
// before the hour, at most size at a time.
func (c *Counters) Gaps(size int, visit func([]Labels) error) error {
	gaps := slices.DeleteFunc(slices.Clone(c.all), func(one *counter) bool { return !one.hasGap(c.start) })
	for batch := range slices.Chunk(gaps, size) {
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

func (one *counter) hasGap(start int64) bool { return !one.anchored && one.last >= start }

// Lacks reports whether a series is a copy of a counter that still lacks earlier samples.
func (c *Counters) Lacks(ls Labels) bool {
	id, _ := c.identify(ls)
	one := c.byID[id]
	return one != nil && one.hasGap(c.start)
}

// AddEarlier adds the result of a search for samples before the hour. each must call add for every
// series in the result. Search the most recent period first: a counter that is found has its
// starting value, and later searches ignore it.
func (c *Counters) AddEarlier(each func(add func(*Series) error) error) error {
	var found []*counter
	err := each(func(s *Series) error {
		id, _ := c.identify(s.Labels)
		one := c.byID[id]
		s.Samples = between(s.Samples, 0, c.start)
		if one == nil || !one.hasGap(c.start) || len(s.Samples) == 0 {
			return nil
		}
		found = append(found, one)
		if len(found) > MaxRead {
			return errTooManySeries
		}
		return c.addPart(one, s)
	})
	for _, one := range found {
		one.anchored = true
	}
	return err
}

// Carry adds an increase that the previous hour missed to the first minute.
func (c *Counters) Carry(k Key, amount decimal.Decimal) error {
	at, err := c.putSamples([]Sample{{Value: amount}})
	c.all = append(c.all, &counter{key: c.intern(k), parts: []part{{samples: at}}, anchored: true, carried: true})
	return err
}

// Rows calls yield with the rows that have usage, in the order of their keys. The row is
// reused. Call it once, last.
func (c *Counters) Rows(yield func(*Row) error) (Summary, error) {
	c.judgeFirstSamples()
	c.byID = nil

	// Only adjacent counters are compared to find copies.
	slices.SortStableFunc(c.all, func(a, b *counter) int { return cmp.Compare(a.family, b.family) })
	var previous profile
	return rows(&c.table, c.all, func(one *counter) *Key { return one.key }, func(one *counter, row *Row) error {
		samples, err := c.merge(one)
		if err != nil {
			return fmt.Errorf("cannot read the samples of %s again: %w", one.key, err)
		}
		if one.carried {
			row.Carried = row.Carried.Add(samples[0].Value)
			row.Minutes[0] = row.Minutes[0].Add(samples[0].Value)
			return nil
		}
		w := walk{counter: one, start: c.start}
		w.run(samples)
		for i := range w.minutes {
			row.Minutes[i] = row.Minutes[i].Add(w.minutes[i])
		}
		c.summary.Uncounted.Add(Finding{w.uncounted, 1, *one.key})

		current := profile{family: one.family, level: w.level, minutes: w.minutes}
		c.summary.Copies.Add(Finding{current.copied(&previous), 1, *one.key})
		previous = current
		return nil
	}, yield)
}

// merge returns the samples of all copies by time. The slice is reused.
func (c *Counters) merge(one *counter) ([]copySample, error) {
	merged := c.scratch.merged[:0]
	for _, p := range one.parts {
		first := slices.IndexFunc(one.parts, func(other part) bool { return other.copy == p.copy })
		if err := c.eachSample(p.samples, func(s Sample) { merged = append(merged, copySample{s, first}) }); err != nil {
			return nil, err
		}
	}
	if len(one.parts) > 1 {
		slices.SortStableFunc(merged, func(a, b copySample) int { return cmp.Compare(a.At, b.At) })
	}
	c.scratch.merged = merged
	return merged, nil
}
