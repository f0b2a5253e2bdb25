package series

import (
	"cmp"
	"errors"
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

	// longStep is the distance from which both of two samples are stored, in milliseconds.
	longStep = 40_000
)

// Counters computes the increases of counters in an hour. Call AddStart for all start times,
// then Add for the samples from [Lead] before the hour to [Window.EvidenceEnd], then AddEarlier
// for the counters of Gaps and AddHolder for those of Devices, and finally Rows.
type Counters struct {
	table
	startTimes

	window            Window
	cAdvisor          bool
	hasMinimum        bool
	ignored, distinct []string

	all           []*counter // In the order of the result.
	byID          map[digest]*counter
	read, holders int
	tenures       tenures
	leftOut       map[share]decimal.Decimal // What is uncounted or at stake.
	bursts        bursts
	scratch       struct {
		labels        Labels
		samples, kept []Sample
		merged        []copySample
	}
}

// A counter is one or more series that are copies of each other.
type counter struct {
	key         *Key
	parts       []part
	first, last int64 // The times of its first sample, and of the last before the end of the hour.
	resumed     int64 // The time of its first sample since the start of the lead.
	labels      span  // Its identifying labels, if it may need earlier samples.
	order       int

	lowest, lastValue float64 // Among the samples that were added first.

	starts                         *starts // Nil if unknown.
	hashes                         labelHashes
	shape, name, cgroup, container uint64        // Hashes; zero for a missing label.
	merged                         *mergedCopies // Nil unless it includes undeclared copies.
	crossing                       *crossing     // Nil unless it falls in the hour.

	anchored  bool // The counter's value at the start of the hour is known.
	outlasts  bool // It has a sample after the hour.
	returned  bool // That value is from before the lead.
	irregular bool // It has a fall or an outlier, which earlier samples can explain.
	ending    bool // The meter has a minimum, and the samples end within the hour.
	stretched bool // The meter has a minimum, and the increases cover more time than the hour.
	carried   bool // It only holds an increase that the previous hour missed; see Carry.
	fromZero  bool // It started at zero, so its first sample is an increase.
}

// A part holds samples of one copy of a counter.
type part struct {
	copy    uint64
	samples span
}

// NewCounters returns an empty hour. s is the parsed query of d.
func NewCounters(d *Definition, s Selector, w Window, spool Spool) *Counters {
	return &Counters{
		table: newTable(d, w, spool), window: w, cAdvisor: s.cAdvisor(), hasMinimum: d.MinimumQuery != "",
		ignored:  slices.Concat(replicaLabels, d.IgnoreLabels),
		distinct: d.DistinctLabels, byID: map[digest]*counter{}, tenures: tenures{}, leftOut: map[share]decimal.Decimal{},
		bursts: bursts{dropped: map[share]Finding{}, billed: map[string]decimal.Decimal{}},
	}
}

// Add adds one series of raw samples. It modifies s.
func (c *Counters) Add(s *Series) error {
	c.read++
	if c.read > MaxRead {
		return errTooManySeries
	}
	s.Samples = between(s.Samples, c.start-leadMillis, c.evidenceEnd+1)
	admitted, err := c.admit(s)
	if err != nil {
		return err
	}
	beforeEnd := between(s.Samples, 0, c.end)
	if !admitted || len(beforeEnd) == 0 {
		return nil
	}

	id, labels := c.identify(s.Labels)
	one := c.byID[id]
	if one == nil {
		one = c.newCounter(labels, s.Samples[0])
		c.byID[id] = one
		c.all = append(c.all, one)
	}
	if len(one.parts) >= maxCopies {
		return fmt.Errorf("%w: series %s has more than %d copies; remove the labels that tell counters apart from ignoreLabels", ErrLimit, labels, maxCopies)
	}
	last := beforeEnd[len(beforeEnd)-1]
	one.last = max(one.last, last.At)
	one.outlasts = one.outlasts || len(beforeEnd) < len(s.Samples)
	one.lastValue = max(one.lastValue, last.Value.Float64())

	// A sample before the hour gives the starting value only if it is at least maxSkew into the
	// lead. Otherwise another copy could have a higher sample just before the lead, which was not
	// read.
	one.anchored = one.anchored || len(between(s.Samples, c.start-leadMillis+maxSkew, c.start)) > 0
	c.noteIrregular(one, s.Samples)
	if c.hasMinimum {
		c.noteSpan(one, beforeEnd)
	}
	if c.wantsEarlier(one) && one.labels == (span{}) {
		if one.labels, err = c.putLabels(c.searchable(labels)); err != nil {
			return err
		}
	}
	if one.hashes.device != 0 {
		c.tenures.add(one, s.Samples, c.end-minuteMillis)
	}
	return c.addPart(one, s)
}

func (c *Counters) noteIrregular(one *counter, samples []Sample) {
	falls := hasFall(samples)
	one.irregular = one.irregular || falls || hasOutlier(samples)
	if falls && one.crossing == nil {
		one.crossing = newCrossing(samples, c.bounds)
	}
}

// admit checks a series that has samples in the hour. It returns false if the series cannot be billed.
func (c *Counters) admit(s *Series) (bool, error) {
	s.dropStaleMarkers()
	s.Invalid = slices.DeleteFunc(s.Invalid, func(bad InvalidSample) bool { return !c.inHour(bad.At) })
	inHour := between(s.Samples, c.start, c.end)
	if len(inHour)+len(s.Invalid) == 0 {
		return true, nil
	}
	key, err := c.checker.admitLabels(s.Labels)
	if errors.Is(err, ErrLimit) {
		return false, err
	}
	if err != nil {
		c.doubtLabels(key, err, rises(between(s.Samples, 0, c.end), c.start))
		return false, nil
	}
	c.doubtValues(key, s)
	c.summary.Samples += int64(len(inHour))
	return true, nil
}

// rises returns the sum of the steps upward that end at or after from.
func rises(samples []Sample, from int64) (sum decimal.Decimal) {
	for i := 1; i < len(samples); i++ {
		if samples[i].At >= from && !fallsAt(samples, i) {
			sum = sum.Add(samples[i].Value.Sub(samples[i-1].Value))
		}
	}
	return sum
}

func (c *Counters) newCounter(identifying Labels, first Sample) *counter {
	return &counter{
		key: c.intern(c.checker.key(identifying)), first: first.At, resumed: first.At, lowest: first.Value.Float64(), order: len(c.all),
		starts: c.match(identifying), hashes: c.hashesOf(identifying), shape: shapeOf(identifying),
		name: hashText(identifying.Get(NameLabel)), cgroup: hashText(identifying.Get("id")), container: hashText(identifying.Get("container")),
	}
}

func (c *Counters) identify(ls Labels) (digest, Labels) {
	c.scratch.labels = c.identifying(c.scratch.labels[:0], ls)
	return digestOf(c.scratch.labels), c.scratch.labels
}

// addPart stores the samples of a series. If it never falls, that is only those that can affect
// the result: the first, the last of each minute, the ends of gaps and the last step.
func (c *Counters) addPart(one *counter, s *Series) error {
	all := s.Samples
	one.first = min(one.first, all[0].At)
	kept := all
	if !hasFall(all) {
		kept = c.scratch.samples[:0]
		for i, sample := range all {
			if i == 0 || i+2 >= len(all) || all[i+1].At/minuteMillis != sample.At/minuteMillis ||
				sample.At-all[i-1].At > longStep || all[i+1].At-sample.At > longStep {
				kept = append(kept, sample)
			}
		}
		c.scratch.samples = kept
	}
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

// Carry adds an increase that the previous hour missed to the first minute.
func (c *Counters) Carry(k Key, amount decimal.Decimal) error {
	at, err := c.putSamples([]Sample{{Value: amount}})
	c.all = append(c.all, &counter{key: c.intern(k), parts: []part{{samples: at}}, anchored: true, carried: true})
	return err
}

// Rows calls yield with the rows that have usage, in the order of their keys. The row is
// reused. Call it once, last.
func (c *Counters) Rows(yield func(*Row) error) (Summary, error) {
	if err := c.prepare(); err != nil {
		return Summary{}, err
	}
	summary, err := rows(&c.table, c.all, func(one *counter) *Key { return one.key }, c.addTo, func(row *Row) error {
		c.bursts.billed[row.Namespace] = c.bursts.billed[row.Namespace].Add(row.Total)
		return yield(row)
	})
	if err != nil {
		return Summary{}, err
	}
	c.bursts.addTo(c.doubts)
	summary.Doubts = c.doubts.sorted()
	return summary, nil
}

// prepare ends the input, after which counters can be walked. It is idempotent.
func (c *Counters) prepare() error {
	if c.byID == nil {
		return nil
	}
	c.judgeFirstSamples()
	c.byID = nil
	c.tenures.sort()
	return c.mergeUndeclaredCopies()
}

func (c *Counters) addTo(one *counter, row *Row) error {
	if one.carried {
		return c.eachSample(one.parts[0].samples, func(s Sample) {
			row.Carried = row.Carried.Add(s.Value)
			row.Minutes[0] = row.Minutes[0].Add(s.Value)
		})
	}
	w, err := c.walk(one, nil)
	if err != nil {
		return err
	}
	for i := range w.minutes {
		row.Minutes[i] = row.Minutes[i].Add(w.minutes[i])
	}
	if one.merged != nil {
		w.reportCopies()
	}
	c.summary.Uncounted.Add(Finding{w.uncounted, 1, *one.key})
	c.bursts.add(Finding{w.dropped, 1, *one.key})
	if w.excess.amount.Sign() > 0 {
		w.doubts = append(w.doubts, w.excess.doubt(c.start))
	}
	leftOut := w.uncounted
	for _, d := range w.doubts {
		d.Namespace = one.key.Namespace
		d.Class = one.key.Class
		d.Detail = fmt.Sprintf("a series of %.200q %s", one.key, d.Detail)
		c.doubts.add(d)
		if d.Cause != Overbilled {
			leftOut = leftOut.Add(d.AtStake)
		}
	}
	if leftOut.Sign() > 0 {
		c.leftOut[one.key.share()] = c.leftOut[one.key.share()].Add(leftOut)
	}
	return nil
}

// walk screens each copy of a counter and adds up their merged samples.
func (c *Counters) walk(one *counter, p *profile) (walk, error) {
	w := walk{counter: one, start: c.start, profile: p}
	hasCopies := slices.ContainsFunc(one.parts, func(other part) bool { return other.copy != one.parts[0].copy })
	merged := c.scratch.merged[:0]
	for i, current := range one.parts {
		if slices.ContainsFunc(one.parts[:i], func(other part) bool { return other.copy == current.copy }) {
			continue
		}
		samples, err := c.samplesOf(one, current.copy)
		if err != nil {
			return walk{}, fmt.Errorf("cannot read the samples of %s again: %w", one.key, err)
		}
		s := screen{bounds: c.bounds, samples: samples, starts: one.starts, hasCopies: hasCopies, crossing: one.crossing, kept: c.scratch.kept[:0]}
		s.run()
		c.scratch.kept = s.kept
		w.uncounted = w.uncounted.Add(s.uncounted)
		if i == 0 || s.dropped.Cmp(w.dropped) < 0 { // Another copy can confirm or refute it.
			w.dropped = s.dropped
		}
		if s.excess.amount.Cmp(w.excess.amount) > 0 { // The highest copy was billed.
			w.excess = s.excess
		}
		if s.doubt.Cause != "" {
			w.doubts = append(w.doubts, s.doubt)
		}
		for _, sample := range between(s.kept, 0, c.end) {
			merged = append(merged, copySample{Sample: sample, copy: i, rebased: s.rebased[sample.At]})
		}
	}
	if hasCopies {
		slices.SortStableFunc(merged, func(a, b copySample) int { return cmp.Compare(a.At, b.At) })
	}
	c.scratch.merged = merged
	c.tenures.rebaseLent(one, merged)
	w.run(merged)
	return w, nil
}

// samplesOf returns the samples of one copy by time. The slice is reused.
func (c *Counters) samplesOf(one *counter, id uint64) ([]Sample, error) {
	samples := c.scratch.samples[:0]
	for _, p := range one.parts {
		if p.copy != id {
			continue
		}
		if err := c.eachSample(p.samples, func(s Sample) { samples = append(samples, s) }); err != nil {
			return nil, err
		}
	}
	c.scratch.samples = samples
	if len(one.parts) == 1 {
		return samples, nil
	}
	slices.SortStableFunc(samples, func(a, b Sample) int { return cmp.Compare(a.At, b.At) })
	return slices.CompactFunc(samples, func(a, b Sample) bool { return a.At == b.At }), nil
}
