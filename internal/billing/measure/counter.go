package measure

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/spool"
	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

const (
	// gapBatch is the number of counters whose earlier samples one selector searches for.
	gapBatch = 200

	// maxSelectorBytes keeps a search within VictoriaMetrics' default limit of 16 kB for a query.
	maxSelectorBytes = 8 << 10
)

// counterUsage measures a Counter, less its subtractQuery and raised to its minimumQuery.
func (m *Meter) counterUsage(ctx context.Context, w series.Window, carried map[series.Key]decimal.Decimal, yield func(*series.Row) error) (series.Summary, error) {
	counters, closeSpool, err := m.readCounters(ctx, w, "query", m.Query)
	if err != nil {
		return series.Summary{}, err
	}
	defer closeSpool()
	for key, amount := range carried {
		if err := counters.Carry(key, amount); err != nil {
			return series.Summary{}, err
		}
	}
	counted := counters.Rows
	if m.SubtractQuery != "" {
		subtracted, closeSpool, err := m.readCounters(ctx, w, "subtractQuery", m.SubtractQuery)
		if err != nil {
			return series.Summary{}, err
		}
		defer closeSpool()
		counted = func(yield func(*series.Row) error) (series.Summary, error) {
			return counters.RowsLess(subtracted, yield)
		}
	}
	if m.MinimumQuery == "" {
		return counted(yield)
	}

	samples, err := spool.New(spoolBuffer)
	if err != nil {
		return series.Summary{}, err
	}
	defer samples.Close()
	read := func(w series.Window, add func(*series.Series) error) error {
		return m.each(ctx, "minimumQuery", eachMinute(m.MinimumQuery, w), add)
	}
	minimums := series.NewMinimums(m.Definition, counters, samples)
	if err := read(w, minimums.Add); err != nil {
		return series.Summary{}, err
	}
	if err := minimums.Earlier(read); err != nil {
		return series.Summary{}, err
	}
	return minimums.Rows(counted, yield)
}

// A counterReader reads the samples of one selector for a window.
type counterReader struct {
	*series.Counters

	meter    *Meter
	field    string
	selector series.Selector
	window   series.Window
}

func (m *Meter) readCounters(ctx context.Context, w series.Window, field, query string) (c *series.Counters, closeSpool func(), err error) {
	selector, err := series.ParseSelector(query)
	if err != nil {
		return nil, nil, fmt.Errorf("spec.prometheus.%s: %w", field, err)
	}
	samples, err := spool.New(spoolBuffer)
	if err != nil {
		return nil, nil, err
	}
	r := counterReader{Counters: series.NewCounters(m.Definition, selector, w, samples), meter: m, field: field, selector: selector, window: w}
	if err := r.read(ctx); err != nil {
		samples.Close()
		return nil, nil, err
	}
	return r.Counters, samples.Close, nil
}

func (r *counterReader) read(ctx context.Context) error {
	end := r.window.EvidenceEnd()
	if expr := r.meter.StartTimes(r.selector); expr != "" {
		q := prometheus.Query{Expr: expr, Start: r.window.Start, End: end.Add(series.Lead - 1).Truncate(series.Lead), Step: series.Lead, Limit: series.MaxStarts}
		if r.meter.StartTimeQuery != "" { // Unlike a pod's cgroup, a process can restart several times between two steps.
			q.Start = q.Start.Add(-series.Lead)
			q.Step = time.Minute
		}
		if err := r.meter.each(ctx, "startTimeQuery", q, r.AddStart); err != nil {
			return err
		}
	}
	if err := r.meter.each(ctx, r.field, raw(r.selector, r.window.Start, end), r.Add); err != nil {
		return err
	}
	if err := r.Gaps(gapBatch, r.narrowed(func(s series.Selector) error { return r.searchEarlier(ctx, s) })); err != nil {
		return err
	}
	return r.Devices(gapBatch, r.narrowed(func(s series.Selector) error { return r.meter.each(ctx, r.field, r.hourly(s), r.AddHolder) }))
}

// narrowed returns a function that calls search with selectors for the given series.
func (r *counterReader) narrowed(search func(series.Selector) error) func([]series.Labels) error {
	return func(batch []series.Labels) error {
		s := r.selector.Narrow(batch)
		if len(batch) == 1 || len(s.String()) <= max(maxSelectorBytes, len(r.selector.String())+maxSelectorBytes/2) {
			return search(s)
		}
		half := len(batch) / 2
		if err := r.narrowed(search)(batch[:half]); err != nil {
			return err
		}
		return r.narrowed(search)(batch[half:])
	}
}

// raw returns the query for the samples from series.Lead before start until end. Releases
// of Prometheus differ in whether a range includes its start, so it begins a second earlier.
func raw(s series.Selector, start, end time.Time) prometheus.Query {
	seconds := int((end.Sub(start)+series.Lead)/time.Second) + 1
	return prometheus.Query{Expr: s.String() + "[" + strconv.Itoa(seconds) + "s]", End: end, Raw: true, Limit: series.MaxRead}
}

// hourly returns the query for the last value of each series in the hours before the window.
func (r *counterReader) hourly(s series.Selector) prometheus.Query {
	start := r.window.Start
	return prometheus.Query{Expr: "last_over_time(" + s.String() + "[1h])", Start: start.Add(hour.Length - series.Lookback), End: start, Step: hour.Length, Unmerged: true}
}

// searchEarlier finds the hours in which counters were last seen, and reads only those.
// For counters that are new, that is a single request with an empty result.
func (r *counterReader) searchEarlier(ctx context.Context, s series.Selector) error {
	ends := map[int64]bool{}
	err := r.meter.each(ctx, r.field, r.hourly(s), func(found *series.Series) error {
		for _, end := range r.HoursToRead(found) {
			ends[end] = true
		}
		return nil
	})
	if err != nil {
		return err
	}
	for _, at := range slices.Backward(slices.Sorted(maps.Keys(ends))) {
		end := time.UnixMilli(at)
		err := r.AddEarlier(func(add func(*series.Series) error) error {
			return r.meter.each(ctx, r.field, raw(s, end.Add(-hour.Length), end), add)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// SampleCounts returns how many samples Prometheus has of a Counter and of the metrics of its
// minimum in each hour from first to last, by Unix time. A count that has grown reveals late samples.
// It returns nil if a selector has no metric name, because Prometheus cannot count such series together.
func (m *Meter) SampleCounts(ctx context.Context, first, last time.Time) (map[int64]int64, error) {
	if _, err := series.ParseSelector(m.Query); err != nil {
		return nil, fmt.Errorf("spec.prometheus.query: %w", err)
	}
	counts := map[int64]int64{}
	field := "query"
	for _, selector := range m.Sources() {
		if selector.Metric() == "" {
			return nil, nil //nolint:nilnil // Nil means that the counts are unknown.
		}
		q := prometheus.Query{Expr: "sum(count_over_time(" + selector.String() + "[1h]))", Start: first.Add(hour.Length), End: last.Add(hour.Length), Step: hour.Length, Unmerged: true}
		err := m.each(ctx, field, q, func(s *series.Series) error {
			for _, sample := range s.Samples {
				counts[time.UnixMilli(sample.At).Add(-hour.Length).Unix()] += sample.Value.Rat().Num().Int64()
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
		field = "minimumQuery"
	}
	return counts, nil
}
