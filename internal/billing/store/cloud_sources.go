package store

import (
	"context"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/cloudbill"
)

// CloudSources returns the sources of cloud bills, by name. It ignores the scope.
func (s *Snapshot) CloudSources(ctx context.Context) ([]cloudbill.Source, error) {
	type source struct {
		cloudbill.Source

		Seconds int64
	}
	type export struct {
		cloudbill.Export

		Source string
	}
	const sourcesSQL = "SELECT source AS name, first_month, retired_at, complete_after_seconds AS seconds FROM cloud_sources WHERE cluster_id = @cluster_id ORDER BY source"
	rows, err := postgres.All[source](ctx, s.Tx, s.Query("the sources of cloud bills", sourcesSQL, nil))
	if err != nil || len(rows) == 0 {
		return nil, err
	}
	exports := map[string][]cloudbill.Export{}
	err = postgres.Each(ctx, s.Tx, s.Query("the cloud's exports", sqlFile("cloud_exports"), nil), func(e *export) error {
		exports[e.Source] = append(exports[e.Source], e.Export)
		return nil
	})
	sources := make([]cloudbill.Source, len(rows))
	for i, row := range rows {
		sources[i] = row.Source
		sources[i].CompleteAfter = time.Duration(row.Seconds) * time.Second
		sources[i].Exports = exports[row.Name]
	}
	return sources, err
}
