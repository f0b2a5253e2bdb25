package postgres

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// OverdueHours returns, in ascending order, the hours that are too old to be fetched
// again (before oldest) although OpenCost never gave a complete response for them. It
// omits those already recorded as missed.
func OverdueHours(ctx context.Context, db DB, s Scope, oldest time.Time) ([]time.Time, error) {
	overdue := []time.Time{} // Nil would be NULL as a parameter.
	q := NewQuery(fmt.Sprintf("list the uncollected hours before %q", oldest.UTC().Format(time.RFC3339)), sqlFile("overdue_hours"),
		pgx.StrictNamedArgs{"cluster_id": s.ClusterID, "aggregation": s.Aggregation, "oldest": oldest})
	err := Each(ctx, db, q, func(gap *struct{ First, Until time.Time }) error {
		for h := gap.First; h.Before(gap.Until); h = h.Add(hour.Length) {
			overdue = append(overdue, h)
		}
		return nil
	})
	return overdue, err
}

// RecordMissedHours records the overdue hours before oldest as missed. It returns
// each hour to one caller only. Call it before FinalizeRemaining, which makes a
// partly collected hour indistinguishable from a complete one.
func RecordMissedHours(ctx context.Context, db DB, s Scope, oldest, at time.Time) ([]time.Time, error) {
	overdue, err := OverdueHours(ctx, db, s, oldest)
	if err != nil {
		return nil, err
	}
	return All[time.Time](ctx, db, NewQuery(fmt.Sprintf("record the missed hours before %q", oldest.UTC().Format(time.RFC3339)), sqlFile("record_missed_hours"),
		pgx.StrictNamedArgs{"cluster_id": s.ClusterID, "aggregation": s.Aggregation, "oldest": oldest, "overdue": overdue, "updated_at": at}))
}

// LedgerTotals are sums over a scope's ledger, which records the outcome of collecting
// each hour.
type LedgerTotals struct {
	Doubtful   int64                      // Hours that wait for late data.
	Incomplete map[collection.Doubt]int64 // Hours finalized with usage possibly missing, by cause.

	// These count final usage rows: those that OpenCost later reported differently,
	// those with GPUs but no GPU usage, and those with GPU usage but no GPUs.
	LateChanges, IdleGPURows, DroppedGPURows int64

	Mismeasured collection.MismeasuredRows
}

// SumLedger returns the totals of a scope.
func SumLedger(ctx context.Context, db DB, s Scope) (LedgerTotals, error) {
	type group struct {
		Doubt                                           collection.Doubt
		Provisional                                     bool
		Hours, LateChanges, IdleGPURows, DroppedGPURows int64
		Mismeasured                                     []int64
	}
	t := LedgerTotals{Incomplete: map[collection.Doubt]int64{}}
	q := NewQuery(fmt.Sprintf("sum the ledger of cluster %q", s.ClusterID), sqlFile("ledger_totals"), pgx.StrictNamedArgs{"cluster_id": s.ClusterID, "aggregation": s.Aggregation})
	err := Each(ctx, db, q, func(g *group) error {
		t.LateChanges += g.LateChanges
		t.IdleGPURows += g.IdleGPURows
		t.DroppedGPURows += g.DroppedGPURows
		for kind, rows := range g.Mismeasured {
			t.Mismeasured[kind] += rows
		}
		switch {
		case g.Doubt == "":
		case g.Provisional:
			t.Doubtful += g.Hours
		default:
			t.Incomplete[g.Doubt] += g.Hours
		}
		return nil
	})
	return t, err
}

// ChargedMismeasurements counts the mismeasured final rows of some hours. It leaves out the
// kinds whose meter has no charge in those hours, because they cost nothing.
func ChargedMismeasurements(ctx context.Context, db DB, clusterID string, hours Hours) (counts collection.MismeasuredRows, _ error) {
	meters := make([]string, len(counts))
	for kind := range meters {
		meters[kind] = string(collection.Mismeasurements[kind].Meter)
	}
	rows, err := All[int64](ctx, db, NewQuery("count the mismeasured allocations", sqlFile("charged_mismeasurements"),
		pgx.StrictNamedArgs{"cluster_id": clusterID, "first_hour": hours.First, "end_hour": hours.End, "meters": meters}))
	copy(counts[:], rows)
	return counts, err
}
