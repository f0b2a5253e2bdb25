package chargerun

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// A database holds the pool and the parameters common to the statements of a run.
type database struct {
	pool        *pgxpool.Pool
	clusterID   string
	aggregation string
	now         time.Time // The start of the run, used to timestamp its writes.
}

func openDatabase(ctx context.Context, s Settings, now time.Time) (database, error) {
	ctx, cancel := context.WithTimeout(ctx, s.DatabaseInitTimeout)
	defer cancel()
	config := s.Database
	config.RequiredConns = batchWriterConns
	pool, err := postgres.Open(ctx, config)
	if err != nil {
		return database{}, err
	}
	return database{pool: pool, clusterID: s.ClusterID, aggregation: s.Aggregation, now: now}, nil
}

// allocationScope selects the allocation rows to charge.
func (db database) allocationScope() postgres.Scope {
	return postgres.Scope{ClusterID: db.clusterID, Aggregation: db.aggregation}
}
