package measure

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

// gapBatch is the number of counters whose earlier samples one selector searches for.
const gapBatch = 200

func (m *Meter) selector() (series.Selector, error) {
	selector, err := series.ParseSelector(m.Query)
	if err != nil {
		return selector, fmt.Errorf("spec.prometheus.query: %w", err)
	}
	return selector, nil
}

func (m *Meter) counters(ctx context.Context, w series.Window, samples series.Spool) (*series.Counters, error) {
	selector, err := m.selector()
	if err != nil {
		return nil, err
	}
	c := series.NewCounters(m.Definition, selector, w, samples)
	if expr := m.StartTimes(selector); expr != "" {
		end := w.End().Add(series.Lead - 1).Truncate(series.Lead)
		q := prometheus.Query{Expr: expr, Start: w.Start, End: end, Step: series.Lead, Limit: series.MaxStarts}
		if err := m.each(ctx, "startTimeQuery", q, c.AddStart); err != nil {
			return nil, err
		}
	}
	if err := m.each(ctx, "query", raw(selector, w.Start, w.End()), c.Add); err != nil {
		return nil, err
	}
	return c, c.Gaps(gapBatch, func(gaps []series.Labels) error { return m.searchEarlier(ctx, c, selector.Narrow(gaps), w.Start) })
}

// raw returns the query for the samples from series.Lead before start until end. Releases
// of Prometheus differ in whether a range includes its start, so it begins a second earlier.
func raw(s series.Selector, start, end time.Time) prometheus.Query {
	seconds := int((end.Sub(start)+series.Lead)/time.Second) + 1
	return prometheus.Query{Expr: s.String() + "[" + strconv.Itoa(seconds) + "s]", End: end, Raw: true, Limit: series.MaxRead}
}

// searchEarlier finds the hours in which counters were last seen, and reads only those.
// For counters that are new, that is a single request with an empty result.
func (m *Meter) searchEarlier(ctx context.Context, c *series.Counters, s series.Selector, start time.Time) error {
	ends := map[int64]bool{}
	q := prometheus.Query{Expr: "last_over_time(" + s.String() + "[1h])", Start: start.Add(hour.Length - series.Lookback), End: start, Step: hour.Length}
	err := m.each(ctx, "query", q, func(found *series.Series) error {
		if !c.Lacks(found.Labels) {
			return nil
		}
		// The last range can have just the sample at start, which is not earlier.
		for _, sample := range found.Samples[max(len(found.Samples)-2, 0):] {
			ends[sample.At] = true
		}
		for _, sample := range found.Invalid {
			ends[sample.At] = true
		}
		return nil
	})
	for _, at := range slices.Backward(slices.Sorted(maps.Keys(ends))) {
		if err != nil {
			break
		}
		end := time.UnixMilli(at)
		err = c.AddEarlier(func(add func(*series.Series) error) error {
			return m.each(ctx, "query", raw(s, end.Add(-hour.Length), end), add)
		})
	}
	return err
}

// SampleCounts returns how many samples Prometheus has of a Counter in each hour from first
// to last, by Unix time. A count that has grown reveals late samples. It returns nil if the
// selector has no metric name, because Prometheus cannot count such series together.
func (m *Meter) SampleCounts(ctx context.Context, first, last time.Time) (map[int64]int64, error) {
	selector, err := m.selector()
	if err != nil {
		return nil, err
	}
	if selector.Metric() == "" {
		return nil, nil //nolint:nilnil // Nil means that the counts are unknown.
	}
	counts := map[int64]int64{}
	q := prometheus.Query{Expr: "sum(count_over_time(" + selector.String() + "[1h]))", Start: first.Add(hour.Length), End: last.Add(hour.Length), Step: hour.Length}
	return counts, m.each(ctx, "query", q, func(s *series.Series) error {
		for _, sample := range s.Samples {
			counts[time.UnixMilli(sample.At).Add(-hour.Length).Unix()] = sample.Value.Rat().Num().Int64()
		}
		return nil
	})
}
