// Package measure reads an hour of a custom meter from Prometheus. The collector and
// kubectl finops meter try share it. Package series does the arithmetic.
package measure

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/spool"
	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

const spoolBuffer = 256 << 10

// ErrTimeout is wrapped by the error for a request that took longer than [Meter.Timeout].
var ErrTimeout = errors.New("no complete response in time")

// A Source runs queries. It is implemented by prometheus.Client.
type Source interface {
	Each(ctx context.Context, q prometheus.Query, visit func(*series.Series) error) error
}

// A Meter measures one custom meter. Its errors name the field of the CustomMeter.
type Meter struct {
	*series.Definition

	Source  Source
	Timeout time.Duration // Per request.
}

// Usage calls yield with the rows of a window, in the order of their keys, after all
// responses were complete. A Counter adds carried to its first minute.
func (m *Meter) Usage(ctx context.Context, w series.Window, carried map[series.Key]decimal.Decimal, yield func(*series.Row) error) (series.Summary, error) {
	if w.Minutes == 0 {
		return series.Summary{}, nil
	}
	if m.Kind == meter.Counter {
		return m.counterUsage(ctx, w, carried, yield)
	}
	samples, err := spool.New(spoolBuffer)
	if err != nil {
		return series.Summary{}, err
	}
	defer samples.Close()

	gauges := series.NewGauges(m.Definition, w, samples)
	if err := m.each(ctx, "query", eachMinute(m.Query, w), gauges.Add); err != nil {
		return series.Summary{}, err
	}
	return gauges.Rows(yield)
}

func eachMinute(expr string, w series.Window) prometheus.Query {
	return prometheus.Query{Expr: expr, Start: w.Start.Add(time.Minute), End: w.End(), Step: time.Minute, Limit: meter.MaxSeries}
}

func (m *Meter) each(ctx context.Context, field string, q prometheus.Query, visit func(*series.Series) error) error {
	const fix = "simplify the query, or raise the CostJob's httpClientTimeout (--prometheus-timeout for meter try)"
	ctx, cancel := context.WithTimeoutCause(ctx, m.Timeout, fmt.Errorf("%w (%s); %s", ErrTimeout, m.Timeout, fix))
	defer cancel()
	if err := m.Source.Each(ctx, q, visit); err != nil {
		return fmt.Errorf("spec.prometheus.%s: %w", field, err)
	}
	return nil
}
