package series

import (
	"errors"
	"fmt"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// Gauges adds up the result of a gauge's query, evaluated at the end of each minute.
type Gauges struct {
	table

	series []gauge
}

type gauge struct {
	key     *Key
	samples span
}

// NewGauges returns an empty hour.
func NewGauges(d *Definition, w Window, spool Spool) *Gauges {
	return &Gauges{table: newTable(d, w, spool)}
}

// Add adds one series of the result.
func (g *Gauges) Add(s *Series) error {
	key, err := g.checker.admitLabels(s.Labels)
	if errors.Is(err, ErrLimit) {
		return err
	}
	if err != nil {
		var usage decimal.Decimal
		for _, sample := range s.Samples {
			usage = usage.Add(sample.Value)
		}
		g.doubtLabels(key, err, usage)
		return nil
	}
	g.doubtValues(key, s)
	for _, sample := range s.Samples {
		if sample.At <= g.start || sample.At > g.end || (sample.At-g.start)%minuteMillis != 0 {
			return fmt.Errorf("series %s has a value at %s, which was not requested; check the proxies in front of Prometheus",
				s.Labels, time.UnixMilli(sample.At).UTC().Format(time.RFC3339Nano))
		}
	}
	g.summary.Samples += int64(len(s.Samples))
	at, err := g.putSamples(s.Samples)
	g.series = append(g.series, gauge{g.intern(key), at})
	return err
}

// Rows calls yield with the rows that have usage, in the order of their keys. The row is
// reused. Call it once, after the last Add.
func (g *Gauges) Rows(yield func(*Row) error) (Summary, error) {
	return rows(&g.table, g.series, func(s gauge) *Key { return s.key }, func(s gauge, row *Row) error {
		return g.eachSample(s.samples, func(sample Sample) {
			minute := &row.Minutes[(sample.At-g.start)/minuteMillis-1]
			*minute = minute.Add(sample.Value)
		})
	}, yield)
}
