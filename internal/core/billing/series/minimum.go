package series

import (
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

var secondsPerMinute = decimal.FromInt(60)

// Minimums raises each workload's hour of a Counter to its minimumQuery. Call Add for the result
// of that query at the end of each minute, then Earlier, and finally Rows.
type Minimums struct {
	least    *Gauges
	counters *Counters

	shapes  map[string][]keyShape // Of the counters, by namespace.
	bridges map[Key]*bridges
}

// A keyShape says which labels of a Key are set, apart from the namespace.
type keyShape struct{ controllerKind, controller, pod, class bool }

func (k Key) shape() keyShape {
	return keyShape{controllerKind: k.ControllerKind != "", controller: k.Controller != "", pod: k.Pod != "", class: k.Class != ""}
}

// A bridge is an increase over a gap that began before the [Lead].
type bridge struct {
	from   int64 // The time of the earlier sample.
	minute int
	amount decimal.Decimal
}

// bridges are those of one Key.
type bridges struct {
	steps   []bridge
	from    time.Time       // The first hour that they reach into.
	covered decimal.Decimal // The minimum from then until the window.
}

// NewMinimums returns an hour without a minimum. The counters must have all their samples.
func NewMinimums(d *Definition, counters *Counters, spool Spool) *Minimums {
	m := &Minimums{least: NewGauges(d, counters.window, spool), counters: counters, shapes: map[string][]keyShape{}, bridges: map[Key]*bridges{}}
	for _, one := range counters.all {
		if !one.carried && !m.hasShape(*one.key) {
			m.shapes[one.key.Namespace] = append(m.shapes[one.key.Namespace], one.key.shape())
		}
	}
	return m
}

func (m *Minimums) hasShape(k Key) bool { return slices.Contains(m.shapes[k.Namespace], k.shape()) }

// Add adds one series of the result. It modifies s.
func (m *Minimums) Add(s *Series) error {
	for i := range s.Samples {
		s.Samples[i].Value = s.Samples[i].Value.Mul(secondsPerMinute)
	}
	return m.least.Add(s)
}

// Earlier calls read for each earlier hour that a gap of the counters reaches into. read must pass
// the result of the query at the end of each minute of that hour to add.
//
// Those hours have billed their minimum, which may have covered the increase over the gap.
func (m *Minimums) Earlier(read func(w Window, add func(*Series) error) error) error {
	first, err := m.findBridges()
	if err != nil {
		return err
	}
	for h := first; h.Before(m.counters.window.Start); h = h.Add(hour.Length) {
		err := read(Window{Start: h, Minutes: charge.MinutesPerHour}, func(s *Series) error {
			b := m.bridges[m.least.checker.key(s.Labels)]
			if b == nil || h.Before(b.from) {
				return nil
			}
			for _, sample := range s.Samples {
				b.covered = b.covered.Add(sample.Value.Mul(secondsPerMinute))
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// findBridges returns the first hour that a bridge reaches into, or else the window's.
func (m *Minimums) findBridges() (time.Time, error) {
	c := m.counters
	first := c.window.Start
	if err := c.prepare(); err != nil {
		return first, err
	}
	for _, one := range c.all {
		if !one.returned && !one.irregular {
			continue
		}
		w, err := c.walk(one, nil)
		if err != nil {
			return first, err
		}
		if w.bridge.amount.Sign() == 0 {
			continue
		}
		b := m.bridges[*one.key]
		if b == nil {
			b = &bridges{from: c.window.Start}
			m.bridges[*one.key] = b
		}
		b.steps = append(b.steps, w.bridge)
		b.from = hour.Earlier(b.from, hour.Of(time.UnixMilli(w.bridge.from)))
		first = hour.Earlier(first, b.from)
	}
	return first, nil
}

// Rows is like counted, which is [Counters.Rows] or [Counters.RowsLess] of the counters. A row has
// the minutes of its minimum if their sum is the larger. What was carried is added in either case,
// because it is by how much the previous hour was too low after its own minimum.
func (m *Minimums) Rows(counted func(yield func(*Row) error) (Summary, error), yield func(*Row) error) (Summary, error) {
	var least Summary
	var leastErr error
	next, stop := iter.Pull(func(send func(*Row) bool) {
		least, leastErr = m.least.Rows(func(r *Row) error {
			send(r)
			return nil
		})
	})
	defer stop()

	r := raising{Minimums: m, next: next, yield: yield}
	r.ahead, _ = next()
	summary, err := counted(r.add)
	if err != nil {
		return Summary{}, err
	}
	if err := r.addUnused(nil); err != nil {
		return Summary{}, err
	}
	if leastErr != nil {
		return Summary{}, leastErr
	}

	summary.Rows = r.yielded
	summary.Total = r.total
	summary.Samples += least.Samples
	summary.Uncounted.Add(r.uncounted)
	for _, d := range least.Doubts {
		d.Detail = "minimumQuery: " + d.Detail
		m.counters.doubts.add(d)
	}
	summary.Doubts = m.counters.doubts.sorted()
	return summary, nil
}

// A raising joins the rows of the counters and of the minimum by Key.
type raising struct {
	*Minimums

	next  func() (*Row, bool)
	ahead *Row // The first minimum that was not used, or nil. It is valid until next is called.
	yield func(*Row) error

	yielded   int64
	total     decimal.Decimal
	uncounted Finding
}

func (r *raising) add(row *Row) error {
	if err := r.addUnused(&row.Key); err != nil {
		return err
	}
	r.deductCovered(row)
	if r.ahead == nil || r.ahead.Key != row.Key {
		return r.emit(row)
	}
	if r.ahead.Total.Cmp(row.Total.Sub(row.Carried)) > 0 {
		row.Minutes = r.ahead.Minutes
		row.Minutes[0] = row.Minutes[0].Add(row.Carried)
		row.Total = r.ahead.Total.Add(row.Carried)
	}
	r.ahead, _ = r.next()
	return r.emit(row)
}

// addUnused yields the minimums of the workloads without an increase that precede a Key, or all
// that remain. One with other labels than its namespace's counters would be billed on top of them.
func (r *raising) addUnused(before *Key) error {
	for ; r.ahead != nil && (before == nil || compareKeys(&r.ahead.Key, before) < 0); r.ahead, _ = r.next() {
		row := r.ahead
		if len(r.shapes[row.Namespace]) > 0 && !r.hasShape(row.Key) {
			r.counters.doubts.add(Doubt{
				Namespace: row.Namespace, Class: row.Class, Cause: InvalidSeries, AtStake: row.Total,
				Detail: fmt.Sprintf("the minimum of %.200q cannot be compared with a counter; "+
					"in minimumQuery, keep exactly those of the labels pod, controller_kind, controller and classLabel that query has", row.Key),
			})
			continue
		}
		if err := r.emit(row); err != nil {
			return err
		}
	}
	return nil
}

// deductCovered lowers the increases over gaps by the minimum of the earlier hours. It is unknown
// in which hour they were used, so this is the lowest reading.
func (r *raising) deductCovered(row *Row) {
	b := r.bridges[row.Key]
	if b == nil {
		return
	}
	var taken decimal.Decimal
	for _, step := range b.steps {
		amount := b.covered.Sub(taken)
		if step.amount.Cmp(amount) < 0 {
			amount = step.amount
		}
		taken = taken.Add(amount.Sub(row.deduct(step.minute, amount)))
	}
	r.uncounted.Add(Finding{taken, len(b.steps), row.Key})
}

func (r *raising) emit(row *Row) error {
	if row.Total.Sign() == 0 {
		return nil
	}
	r.yielded++
	r.total = r.total.Add(row.Total)
	return r.yield(row)
}
