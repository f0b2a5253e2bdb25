package postgres

import (
	"context"
	_ "embed"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

var (
	//go:embed sql/overdue_hours.sql
	overdueHoursSQL string

	//go:embed sql/record_missed_hours.sql
	recordMissedHoursSQL string

	//go:embed sql/ledger_totals.sql
	ledgerTotalsSQL string
)

// OverdueHours returns, in ascending order, the hours that are too old to be fetched
// again (before oldest) although OpenCost never gave a complete response for them. It
// omits those already recorded as missed.
func OverdueHours(ctx context.Context, db DB, s Scope, oldest time.Time) ([]time.Time, error) {
	var first, until time.Time
	overdue := []time.Time{} // Nil would be NULL as a parameter.
	rows, err := db.Query(ctx, overdueHoursSQL, pgx.StrictNamedArgs{"cluster_id": s.ClusterID, "aggregation": s.Aggregation, "oldest": oldest})
	if err == nil {
		_, err = pgx.ForEachRow(rows, []any{&first, &until}, func() error {
			for h := first.UTC(); h.Before(until); h = h.Add(hour.Length) {
				overdue = append(overdue, h)
			}
			return nil
		})
	}
	if err != nil {
		return nil, fmt.Errorf("cannot list the uncollected hours before %q: %w", oldest.UTC().Format(time.RFC3339), err)
	}
	return overdue, nil
}

// RecordMissedHours records the overdue hours before oldest as missed. It returns
// each hour to one caller only. Call it before FinalizeRemaining, which makes a
// partly collected hour indistinguishable from a complete one.
func RecordMissedHours(ctx context.Context, db DB, s Scope, oldest, at time.Time) ([]time.Time, error) {
	overdue, err := OverdueHours(ctx, db, s, oldest)
	if err != nil {
		return nil, err
	}
	var missed []time.Time
	rows, err := db.Query(ctx, recordMissedHoursSQL, pgx.StrictNamedArgs{
		"cluster_id": s.ClusterID, "aggregation": s.Aggregation, "oldest": oldest, "overdue": overdue, "updated_at": at,
	})
	if err == nil {
		missed, err = pgx.CollectRows(rows, pgx.RowTo[time.Time])
	}
	if err != nil {
		return nil, fmt.Errorf("cannot record the missed hours before %q: %w", oldest.UTC().Format(time.RFC3339), err)
	}
	return missed, nil
}

// LedgerTotals are sums over a scope's ledger, which records the outcome of collecting
// each hour.
type LedgerTotals struct {
	Doubtful   int64                      // Hours that wait for late data.
	Incomplete map[collection.Doubt]int64 // Hours finalized with usage possibly missing, by cause.

	// These count final usage rows: those that OpenCost later reported differently,
	// those with GPUs but no GPU usage, and those with GPU usage but no GPUs.
	LateChanges, IdleGPURows, DroppedGPURows int64
}

// SumLedger returns the totals of a scope.
func SumLedger(ctx context.Context, db DB, s Scope) (LedgerTotals, error) {
	var (
		doubt                      collection.Doubt
		provisional                bool
		hours, late, idle, dropped int64
	)
	t := LedgerTotals{Incomplete: map[collection.Doubt]int64{}}
	rows, err := db.Query(ctx, ledgerTotalsSQL, pgx.StrictNamedArgs{"cluster_id": s.ClusterID, "aggregation": s.Aggregation})
	if err == nil {
		_, err = pgx.ForEachRow(rows, []any{&doubt, &provisional, &hours, &late, &idle, &dropped}, func() error {
			t.LateChanges += late
			t.IdleGPURows += idle
			t.DroppedGPURows += dropped
			switch {
			case doubt == "":
			case provisional:
				t.Doubtful += hours
			default:
				t.Incomplete[doubt] += hours
			}
			return nil
		})
	}
	if err != nil {
		return LedgerTotals{}, fmt.Errorf("cannot sum the ledger of cluster %q: %w", s.ClusterID, err)
	}
	return t, nil
}
