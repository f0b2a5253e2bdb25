package series

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

const (
	minuteMillis = int64(time.Minute / time.Millisecond)
	leadMillis   = int64(Lead / time.Millisecond)
	trailMillis  = int64(Trail / time.Millisecond)
)

// A Window is the first Minutes of an hour.
type Window struct {
	Start   time.Time
	Minutes int

	// Now is when the window is measured. Later samples cannot serve as evidence. The zero
	// value means that all have arrived.
	Now time.Time
}

// Elapsed returns the whole minutes of an hour that have passed.
func Elapsed(hour, now time.Time) Window {
	return Window{Start: hour, Minutes: int(min(max(now.Sub(hour), 0), time.Hour) / time.Minute), Now: now}
}

// End returns the end of the last minute.
func (w Window) End() time.Time { return w.Start.Add(time.Duration(w.Minutes) * time.Minute) }

// EvidenceEnd returns the time of the last sample that can confirm those of the window.
func (w Window) EvidenceEnd() time.Time {
	end := w.End().Add(Trail)
	if w.Now.IsZero() {
		return end
	}
	return hour.Later(w.End(), hour.Earlier(end, w.Now.Truncate(time.Second)))
}

// bounds are the times of a Window in Unix milliseconds.
type bounds struct{ start, end, evidenceEnd int64 }

func (w Window) bounds() bounds {
	return bounds{start: w.Start.UnixMilli(), end: w.End().UnixMilli(), evidenceEnd: w.EvidenceEnd().UnixMilli()}
}

func (b bounds) inHour(at int64) bool { return b.start <= at && at < b.end }

// recent reports whether samples that can contradict one at this time are still to come.
func (b bounds) recent(at int64) bool {
	return b.evidenceEnd < b.end+trailMillis && at+trailMillis > b.evidenceEnd
}

// A Row is the usage of one workload and class in an hour. Divide by
// [Definition.SumPerUnit] to get the meter's unit.
type Row struct {
	Key

	Minutes [charge.MinutesPerHour]decimal.Decimal
	Total   decimal.Decimal

	// Carried is the part of the first minute that belongs to the previous hour.
	Carried decimal.Decimal
}

// A Summary describes the rows of an hour.
type Summary struct {
	Series  int   // The number of series with samples in the hour.
	Samples int64 // The number of samples in the hour.
	Rows    int64
	Total   decimal.Decimal

	// Uncounted is an upper bound of the usage that was left out because it is uncertain: first
	// samples that are not known to start from zero, and values around uncertain falls and jumps.
	Uncounted Finding

	// Copies is what was billed for series that look like copies, but are from different targets.
	Copies Finding

	// Doubts are ordered by namespace, class and cause. The rows have the lowest reading.
	Doubts []Doubt
}

// A Finding is an amount in the unit of [Row.Total], and the series that it comes from.
type Finding struct {
	Amount  decimal.Decimal
	Series  int
	Example Key
}

// Add adds another finding.
func (f *Finding) Add(other Finding) {
	if other.Amount.Sign() == 0 {
		return
	}
	if f.Series == 0 {
		f.Example = other.Example
	}
	f.Amount = f.Amount.Add(other.Amount)
	f.Series += other.Series
}

// String names the workload, as in shop/web-1.
func (k Key) String() string {
	return strings.TrimSuffix(cmp.Or(k.Namespace, "(no namespace)")+"/"+cmp.Or(k.Pod, k.Controller), "/")
}

func compareKeys(k, o *Key) int {
	if k == o {
		return 0
	}
	if n := strings.Compare(k.Namespace, o.Namespace); n != 0 {
		return n
	}
	return cmp.Or(strings.Compare(k.ControllerKind, o.ControllerKind), strings.Compare(k.Controller, o.Controller),
		strings.Compare(k.Pod, o.Pod), strings.Compare(k.Class, o.Class))
}

// table holds what gauges and counters share. Series of one Key need not be adjacent in a
// result, so their samples wait in the spool.
type table struct {
	store
	bounds

	checker *Checker
	keys    map[Key]*Key
	summary Summary
	doubts  doubts
}

func newTable(d *Definition, w Window, spool Spool) table {
	return table{store: store{spool: spool}, bounds: w.bounds(), checker: NewChecker(d), keys: map[Key]*Key{}, doubts: doubts{}}
}

func (t *table) intern(k Key) *Key {
	known := t.keys[k]
	if known == nil {
		known = new(k)
		t.keys[k] = known
	}
	return known
}

// rows calls add for each item in the order of the keys, and yield after the last item of a
// key unless its total is zero. Items with one key keep their order.
func rows[T any](t *table, items []T, key func(T) *Key, add func(T, *Row) error, yield func(*Row) error) (Summary, error) {
	slices.SortStableFunc(items, func(a, b T) int { return compareKeys(key(a), key(b)) })
	var row Row
	for i, item := range items {
		if err := add(item, &row); err != nil {
			return Summary{}, err
		}
		if i+1 < len(items) && key(items[i+1]) == key(item) {
			continue
		}
		row.Key = *key(item)
		for _, value := range &row.Minutes {
			row.Total = row.Total.Add(value)
		}
		if row.Total.Cmp(maxTotal) >= 0 {
			t.doubts.add(Doubt{
				Namespace: row.Namespace, Class: row.Class, Cause: InvalidSeries, UnknownMinutes: charge.MinutesPerHour,
				Detail: fmt.Sprintf("the usage of %s has more than %d digits; divide it in the query", row.Key, decimal.MaxDigits-1),
			})
		} else if row.Total.Sign() > 0 {
			t.summary.Rows++
			t.summary.Total = t.summary.Total.Add(row.Total)
			if err := yield(&row); err != nil {
				return Summary{}, err
			}
		}
		row = Row{}
	}
	t.summary.Series = t.checker.series
	t.summary.Doubts = t.doubts.sorted()
	return t.summary, nil
}

// maxTotal keeps the stored minutes within what [decimal.Parse] reads.
var maxTotal, _ = decimal.Parse("1e29")
