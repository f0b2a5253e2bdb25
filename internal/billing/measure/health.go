package measure

import (
	"context"

	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

// Outages returns the doubts that the meter's exporters raise about a window. Ask before
// reading the usage, so that data arriving in between cannot hide an outage.
func (m *Meter) Outages(ctx context.Context, w series.Window) ([]series.Doubt, error) {
	if w.Minutes == 0 {
		return nil, nil
	}
	minutes := 0
	err := m.each(ctx, "healthQuery", eachMinute(m.Health(), w), func(s *series.Series) error {
		minutes = max(minutes, len(s.Samples))
		return nil
	})
	if err != nil {
		return nil, err
	}
	if minutes >= w.Minutes {
		return nil, nil
	}
	return []series.Doubt{{Cause: series.ExporterDown, AllNamespaces: true, UnknownMinutes: w.Minutes - minutes, Detail: "the health query is empty"}}, nil
}
