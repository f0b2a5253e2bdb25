package series

import (
	"fmt"
	"iter"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

var secondsPerMinute = decimal.FromInt(60)

// Minimums raises each workload's hour of a Counter to its minimumQuery. Call Add for the result
// of that query at the end of each minute, then Earlier, and finally Rows.
type Minimums struct {
	least    *Gauges
	counters *Counters
	reduced  bool // The meter has a subtractQuery, so increases exceed what they have billed.

	shapes  map[string][]keyShape // Of the counters, by namespace.
	lasting map[Key]bool          // The workloads with a minimum in the last minute.
	bridges map[Key]*bridges
}

// A keyShape says which labels of a Key are set, apart from the namespace.
type keyShape struct{ controllerKind, controller, pod, class bool }

func (k Key) shape() keyShape {
	return keyShape{controllerKind: k.ControllerKind != "", controller: k.Controller != "", pod: k.Pod != "", class: k.Class != ""}
}

// NewMinimums returns an hour without a minimum. The counters must have all their samples.
func NewMinimums(d *Definition, counters *Counters, spool Spool) *Minimums {
	m := &Minimums{
		least: NewGauges(d, counters.window, spool), counters: counters, reduced: d.SubtractQuery != "",
		shapes: map[string][]keyShape{}, lasting: map[Key]bool{}, bridges: map[Key]*bridges{},
	}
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
	if n := len(s.Samples); n > 0 && s.Samples[n-1].At >= m.counters.end && s.Samples[n-1].Value.Sign() > 0 {
		m.lasting[m.least.checker.key(s.Labels)] = true
	}
	return m.least.Add(s)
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

func (r *raising) emit(row *Row) error {
	if row.Total.Sign() == 0 {
		return nil
	}
	r.yielded++
	r.total = r.total.Add(row.Total)
	return r.yield(row)
}
