package series

import (
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

const (
	// shortLife is the time in milliseconds within which a scrape interval of a minute is over 1%.
	shortLife = 100 * minuteMillis

	// sampleJitter is by how many milliseconds cAdvisor can date a sample before its scrape.
	sampleJitter = 20_000
)

// A bridge is an increase that can have begun before the hour.
type bridge struct {
	from   int64 // The time of the earlier sample, or zero.
	gap    bool  // That sample is from before the [Lead].
	minute int
	amount decimal.Decimal
}

// bridges are those of one Key. Either all are gaps or none.
type bridges struct {
	steps []bridge
	from  time.Time // The first hour that they reach into.

	// used holds the increases that first is compared with. first is the minimum of the first hour
	// of gaps, or else of all earlier hours. rest is that of the hours within gaps.
	used, first, rest decimal.Decimal

	started int64 // When the counters started. It is zero unless they are young.

	// uncertain means that the deduction is uncounted. Otherwise it is at most one scrape
	// interval in the life of a counter, and the earlier use is known.
	uncertain bool
}

// covered returns how much the earlier hours have billed beyond their increases.
func (b *bridges) covered() decimal.Decimal {
	if b.used.Cmp(b.first) >= 0 {
		return b.rest
	}
	return b.rest.Add(b.first.Sub(b.used))
}

// Earlier calls read for each earlier hour that an increase of the counters reaches into. read must
// pass the result of the query at the end of each minute of that hour to add.
//
// Those hours have billed their minimum, which may have covered the increase.
func (m *Minimums) Earlier(read func(w Window, add func(*Series) error) error) error {
	if err := m.counters.prepare(); err != nil {
		return err
	}
	if err := m.findGaps(); err != nil {
		return err
	}
	if err := m.findCrossings(); err != nil {
		return err
	}
	if err := m.findOverhangs(); err != nil {
		return err
	}
	start := m.counters.window.Start
	first := start
	for _, b := range m.bridges {
		first = hour.Earlier(first, b.from)
	}
	for h := first; h.Before(start); h = h.Add(hour.Length) {
		err := read(Window{Start: h, Minutes: charge.MinutesPerHour}, func(s *Series) error {
			m.addEarlier(h, s)
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (m *Minimums) addEarlier(h time.Time, s *Series) {
	b := m.bridges[m.least.checker.key(s.Labels)]
	if b == nil || h.Before(b.from) {
		return
	}
	sum := &b.rest
	if h.Equal(b.from) || b.started != 0 {
		sum = &b.first
	}
	for _, sample := range s.Samples {
		*sum = sum.Add(sample.Value.Mul(secondsPerMinute))
		// A minimum before the start is that of a predecessor, whose use is unknown.
		b.uncertain = b.uncertain || sample.At < b.started-clockSlack && sample.Value.Sign() > 0
	}
}

// findGaps adds the increases over gaps that began before the [Lead].
func (m *Minimums) findGaps() error {
	c := m.counters
	for _, one := range c.all {
		if !one.returned && !one.irregular {
			continue
		}
		w, err := c.walk(one, nil)
		if err != nil {
			return err
		}
		if !w.bridge.gap || w.bridge.amount.Sign() == 0 {
			continue
		}
		from := hour.Of(time.UnixMilli(w.bridge.from))
		b := m.bridges[*one.key]
		if b == nil {
			b = &bridges{from: from, uncertain: true}
			m.bridges[*one.key] = b
		}
		b.steps = append(b.steps, w.bridge)
		if from.Before(b.from) {
			b.from = from
			b.used = decimal.Decimal{}
		}
		if from.Equal(b.from) && !m.reduced {
			b.used = b.used.Add(w.spent)
		}
	}
	return nil
}

// findCrossings adds the first increases of the counters that started shortly before the hour, for
// which one scrape interval is a large part of the bill. Their values show what was used before.
func (m *Minimums) findCrossings() error {
	c := m.counters
	young := map[*Key]*bridges{}
	for _, one := range c.all {
		started, known := one.starts.latest(c.start - 1)
		if !known || one.last-started >= shortLife || m.bridges[*one.key] != nil {
			continue
		}
		if b := young[one.key]; b == nil || started < b.started {
			young[one.key] = &bridges{from: hour.Of(time.UnixMilli(started)), started: started}
		}
	}
	for _, one := range c.all {
		b := young[one.key]
		if b == nil || one.carried {
			continue
		}
		w, err := c.walk(one, nil)
		if err != nil {
			return err
		}
		b.used = b.used.Add(w.opening)
		if w.bridge.amount.Sign() > 0 && one.starts.within(0, c.start-1) {
			b.steps = append(b.steps, w.bridge)
			m.bridges[*one.key] = b
		}
	}
	return nil
}

// noteSpan marks a counter that needs the samples of the previous hour for [Minimums.findOverhangs].
// samples are those of one copy, until the end of the hour.
func (c *Counters) noteSpan(one *counter, samples []Sample) {
	earlier := between(samples, 0, c.start)
	if len(earlier) == 0 {
		return
	}
	one.ending = !one.outlasts && one.last < c.end-minuteMillis
	one.stretched = one.stretched || samples[len(samples)-1].At-earlier[len(earlier)-1].At > c.end-c.start+sampleJitter
}

// overhanging returns the workloads whose increases can cover more time than their minimum: it ends
// within the hour, or scrapes failed just before the hour.
func (m *Minimums) overhanging() map[*Key]*bridges {
	c := m.counters
	previous := c.window.Start.Add(-hour.Length)
	found := map[*Key]*bridges{}
	for _, one := range c.all {
		lasting := m.lasting[*one.key]
		if one.last < c.start || lasting && !one.stretched {
			continue
		}
		// A young counter's value includes older hours, which can hide what the previous one has covered.
		b := m.bridges[*one.key]
		if b == nil || b.started != 0 && b.from.Before(previous) && one.first < c.start-leadMillis {
			found[one.key] = &bridges{from: previous, uncertain: lasting}
		}
	}
	return found
}

// findOverhangs adds the first increases of the overhanging workloads.
func (m *Minimums) findOverhangs() error {
	c := m.counters
	found := m.overhanging()
	for _, one := range c.all {
		b := found[one.key]
		if b == nil || one.carried {
			continue
		}
		w, err := c.walk(one, nil)
		if err != nil {
			return err
		}
		if !m.reduced {
			b.used = b.used.Add(w.spent)
		}
		if w.bridge.from > 0 && w.bridge.amount.Sign() > 0 {
			b.steps = append(b.steps, w.bridge)
			m.bridges[*one.key] = b
		}
	}
	return nil
}

// deductCovered lowers the bridges by what the minimum of the earlier hours has covered. It is
// unknown in which hour they were used, so this is the lowest reading.
func (r *raising) deductCovered(row *Row) {
	b := r.bridges[row.Key]
	if b == nil {
		return
	}
	var taken decimal.Decimal
	for _, step := range b.steps {
		amount := b.covered().Sub(taken)
		if step.amount.Cmp(amount) < 0 {
			amount = step.amount
		}
		taken = taken.Add(amount.Sub(row.deduct(step.minute, amount)))
	}
	if b.uncertain {
		r.uncounted.Add(Finding{taken, len(b.steps), row.Key})
	}
}
