package chargerun

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/jobs/execution"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/billing/unbilled"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// maxPoolRows bounds the allocations and series in the hours that one run counts for SharedCosts.
const maxPoolRows = 2_000_000

// updatePools counts the usage that SharedCosts pool. A failure does not fail the run, because the
// next run or the close counts the same hours.
func (w *batchWriter) updatePools(ctx context.Context, r eventReporter) {
	if !w.plan.inUse.SharedCosts {
		return
	}
	err := w.withSnapshot(ctx, func(snap *store.Snapshot) error { return unbilled.UpdatePools(ctx, snap, w.db.now, maxPoolRows) })
	if err != nil {
		r.reportOnCostJob(ctx, execution.Warning("PoolsNotCounted", "the shares of SharedCosts in open months may lack usage: "+err.Error()))
	}
}

// pooledNamespaces returns, for the months of a period, the namespaces whose usage a pool recovers.
func (w *batchWriter) pooledNamespaces(ctx context.Context, p bill.Period) (map[bill.Month][]string, error) {
	pooled := map[bill.Month][]string{}
	if !w.plan.inUse.SharedCosts {
		return pooled, nil
	}
	return pooled, w.withSnapshot(ctx, func(snap *store.Snapshot) error {
		platforms, err := unbilled.ReadPlatforms(ctx, snap, p, w.db.now)
		for month := range platforms {
			pooled[month] = platforms.Pooled(month)
		}
		return err
	})
}

// withSnapshot runs work in a transaction that sees the batches written so far.
func (w *batchWriter) withSnapshot(ctx context.Context, work func(*store.Snapshot) error) error {
	db := store.Store{ClusterID: w.db.clusterID, Aggregation: w.db.aggregation}
	return pgx.BeginTxFunc(ctx, w.writeConn, pgx.TxOptions{IsoLevel: pgx.RepeatableRead}, func(tx pgx.Tx) error {
		snap, err := db.Within(ctx, tx, store.Scope{})
		if err != nil {
			return err
		}
		return work(snap)
	})
}
