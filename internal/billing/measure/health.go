package measure

import (
	"context"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

const (
	healthField = "healthQuery"

	// maxSteps keeps a request within Prometheus's limit of 11,000 points for a series.
	maxSteps = 10_000
)

// Outages returns the doubts that the meter's exporters raise about a window. Ask before
// reading the usage, so that data arriving in between cannot hide an outage.
//
// A doubt's UnknownMinutes include those of earlier hours that could not know of the outage,
// so they can exceed the window. They are zero if a later hour reports them.
func (m *Meter) Outages(ctx context.Context, w series.Window) ([]series.Doubt, error) {
	if w.Minutes == 0 {
		return nil, nil
	}
	exporters, err := m.exporters(ctx, w)
	if err != nil {
		return nil, err
	}
	outages := exporters.Outages()
	queries, from, to := outages.OwnerQueries()
	if err := m.eachOf(ctx, "query", queries, from, to, outages.AddOwner); err != nil {
		return nil, err
	}
	usage := m.reader(ctx, "query")
	if err := outages.DropReplaced(usage); err != nil {
		return nil, err
	}
	if err := outages.AddReturns(m.reader(ctx, healthField), usage); err != nil {
		return nil, err
	}
	if err := m.eachOf(ctx, "query", outages.SourceQueries(), w.Start, w.End(), outages.AddSource); err != nil {
		return nil, err
	}
	if err := outages.FindUnseen(usage); err != nil {
		return nil, err
	}
	return outages.Doubts(), nil
}

// exporters reads the window, and the time around it only for exporters that were not steady.
func (m *Meter) exporters(ctx context.Context, w series.Window) (*series.Exporters, error) {
	e := series.NewExporters(m.Definition, w)
	if err := m.readHealth(ctx, e, nil, w.Start, w.End()); err != nil {
		return nil, err
	}
	unsteady, from, to := e.Unsteady()
	if len(unsteady) == 0 {
		return e, nil
	}
	if err := m.readHealth(ctx, e, unsteady, from, to); err != nil {
		return nil, err
	}
	from, to, needed := e.Unlisted()
	if !needed {
		return e, nil
	}
	var listed []series.Sample
	if err := m.eachOf(ctx, healthField, []string{m.Health()}, from, to, func(s *series.Series) { listed = slices.Clone(s.Samples) }); err != nil {
		return nil, err
	}
	e.SetListed(from, to, listed)
	return e, nil
}

// readHealth reads all exporters if only is empty, or if the health query cannot be narrowed.
func (m *Meter) readHealth(ctx context.Context, e *series.Exporters, only []series.Label, from, to time.Time) error {
	targets, ok := m.Targets()
	if !ok {
		if err := m.eachOf(ctx, healthField, []string{m.HealthQuery}, from, to, e.Add); err != nil {
			return err
		}
		return m.eachOf(ctx, healthField, m.DownQueries(), from, to, e.AddDown)
	}
	if len(only) == 0 {
		return m.eachOf(ctx, healthField, []string{targets.String()}, from, to, e.Add)
	}
	var queries []string
	for _, s := range targets.Narrowed(only) {
		queries = append(queries, s.String())
	}
	return m.eachOf(ctx, healthField, queries, from, to, e.Add)
}

// eachOf evaluates queries at each minute of a period, including both ends.
func (m *Meter) eachOf(ctx context.Context, field string, queries []string, from, to time.Time, visit func(*series.Series)) error {
	return m.reader(ctx, field)(queries, from, to, time.Minute, visit)
}

// reader returns a Reader whose errors name a field.
func (m *Meter) reader(ctx context.Context, field string) series.Reader {
	return func(queries []string, from, to time.Time, step time.Duration, visit func(*series.Series)) error {
		for _, expr := range queries {
			for start := from; !start.After(to); start = start.Add(maxSteps * step) {
				q := prometheus.Query{Expr: expr, Start: start, End: hour.Earlier(to, start.Add((maxSteps-1)*step)), Step: step}
				err := m.each(ctx, field, q, func(s *series.Series) error {
					visit(s)
					return nil
				})
				if err != nil {
					return err
				}
			}
		}
		return nil
	}
}
