package measure

import (
	"context"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

// Problems returns what the monitoring lacks for the meter at an instant. See
// [series.Definition.Diagnose].
func (m *Meter) Problems(ctx context.Context, at time.Time, measures bool) ([]series.Problem, error) {
	return m.Diagnose(measures, func(expr string) ([]series.Count, error) {
		var counts []series.Count
		err := m.each(ctx, "query", prometheus.Query{Expr: expr, End: at}, func(s *series.Series) error {
			for _, sample := range s.Samples {
				counts = append(counts, series.Count{Labels: slices.Clone(s.Labels), Value: sample.Value.Rat().Num().Int64()})
			}
			return nil
		})
		return counts, err
	})
}
