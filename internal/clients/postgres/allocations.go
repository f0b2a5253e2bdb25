package postgres

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
)

// A Scope identifies the usage rows of one cluster and one OpenCost aggregation, the
// fields that usage is grouped by, such as "namespace,pod,container".
type Scope struct {
	ClusterID   string
	Aggregation string
}

// A Batch describes one hour of allocations to store. An allocation is the usage of one
// workload as OpenCost reports it. Rows are provisional, and may be replaced, until they
// are final.
type Batch struct {
	Scope

	Hour        time.Time
	Fresh       bool          // Nothing is stored for the hour.
	PartlyFinal bool          // Some stored rows are final.
	Finalized   bool          // Store the rows as final; the hour is not fetched again.
	PriceBook   *PriceBookRow // Prices the rows; nil if no PriceBook is known yet.
	CollectedAt time.Time
	Rules       collection.Rules

	// NoUsage means that no row has CPU or RAM usage, which is known only after the
	// rows are encoded. They are stored as provisional regardless of Finalized,
	// and never replace rows with usage.
	NoUsage bool

	// AbsentRequests are the resources that no row of a closed hour requests. If monitoring
	// has lost those requests and they are billed, the rows are stored as provisional too.
	AbsentRequests collection.Requests

	// RequestHistory is how many earlier collected hours are searched for those requests,
	// at least one.
	RequestHistory int
}

// StoreResult holds the row counts of a [StoreHour] call.
type StoreResult struct {
	Rows    int64 // Rows in the batch.
	Added   int64
	Removed int64
	Late    int64 // Final rows that differ from the batch. They are not changed.

	NoRequests bool // Requests that are billed were lost; see Batch.AbsentRequests.
}

// StoreHour replaces the provisional rows of an hour. Final and unchanged rows are
// not written. An empty batch changes nothing, because OpenCost also returns no
// rows for an hour whose data it has lost.
//
// The rows must be encoded by an [AllocationEncoder] for the same batch, and the
// transaction must end with [UpdateDailyRollup]. StoreHour fails if reading the
// rows fails or two of them have the same name. The caller must then roll back
// the transaction or a savepoint.
func StoreHour(ctx context.Context, tx pgx.Tx, b Batch, rows AllocationRows) (StoreResult, error) {
	stored, err := b.store(ctx, tx, rows)
	if err != nil {
		return StoreResult{}, fmt.Errorf("cannot store hour %q: %w", b.Hour.UTC().Format(time.RFC3339), err)
	}
	return stored, nil
}

func (b Batch) store(ctx context.Context, tx pgx.Tx, rows AllocationRows) (StoreResult, error) {
	if rows.Count == 0 {
		return StoreResult{}, nil
	}
	if b.NoUsage && !b.Fresh {
		keep, err := One[bool](ctx, tx, NewQuery("", sqlFile("hour_has_usage"), b.key()))
		if err != nil {
			return StoreResult{}, err
		}
		if keep {
			return StoreResult{}, nil
		}
	}
	if _, err := tx.Exec(ctx, sqlFile("stage_days")); err != nil {
		return StoreResult{}, err
	}
	var err error
	if b.AbsentRequests, err = b.billedAbsentRequests(ctx, tx); err != nil {
		return StoreResult{}, err
	}
	if b.Fresh && !b.NoUsage && !b.AbsentRequests.Any() {
		return b.load(ctx, tx, rows)
	}
	return b.replace(ctx, tx, rows)
}

// load copies a new hour directly into the table, without staging or comparing it.
func (b Batch) load(ctx context.Context, tx pgx.Tx, rows AllocationRows) (StoreResult, error) {
	n, err := copyInto(ctx, tx, sqlFile("copy_allocations"), rows.From())
	if err != nil {
		return StoreResult{}, err
	}
	_, err = copyInto(ctx, tx, sqlFile("copy_day_deltas"), rows.Deltas())
	if err != nil {
		return StoreResult{}, err
	}
	return StoreResult{Rows: n, Added: n}, nil
}

// replace writes only the rows that differ from the stored ones.
func (b Batch) replace(ctx context.Context, tx pgx.Tx, rows AllocationRows) (StoreResult, error) {
	// The checksum cannot help when finalizing, which changes every row, or with
	// final rows, whose differences must be counted. Absent requests are checked on staged rows.
	if !b.Finalized && !b.PartlyFinal && !b.AbsentRequests.Any() {
		same, err := b.isStored(ctx, tx, rows)
		if err != nil {
			return StoreResult{}, err
		}
		if same {
			return StoreResult{Rows: rows.Count}, nil
		}
	}
	if err := resetStagingTable(ctx, tx); err != nil {
		return StoreResult{}, err
	}
	n, err := copyInto(ctx, tx, sqlFile("copy_staged_allocations"), rows.From())
	if err != nil {
		return StoreResult{}, err
	}
	lost, keep, err := b.checkRequests(ctx, tx)
	if err != nil {
		return StoreResult{}, err
	}
	if keep {
		return StoreResult{NoRequests: lost}, nil
	}
	if (b.NoUsage || lost) && b.Finalized {
		b.Finalized = false
		if _, err := tx.Exec(ctx, "UPDATE pg_temp.staged_allocations SET is_finalized = false"); err != nil {
			return StoreResult{}, err
		}
	}

	stored := StoreResult{Rows: n, NoRequests: lost}
	if b.PartlyFinal {
		if stored.Late, err = One[int64](ctx, tx, NewQuery("", sqlFile("count_late_changes"), b.key())); err != nil {
			return StoreResult{}, err
		}
	}
	if stored.Removed, err = One[int64](ctx, tx, NewQuery("", sqlFile("drop_stale_allocations"), b.key())); err != nil {
		return StoreResult{}, err
	}
	stored.Added, err = One[int64](ctx, tx, NewQuery("", sqlFile("add_staged_allocations"), b.rollUpArgs()))
	return stored, err
}

// UpdateDailyRollup applies the changes that [StoreHour] made in tx to
// allocation_days. Call it once, at the end of the transaction.
func UpdateDailyRollup(ctx context.Context, tx pgx.Tx) error {
	for _, sql := range []string{sqlFile("stage_days"), sqlFile("update_daily_rollup")} {
		if _, err := tx.Exec(ctx, sql); err != nil {
			return fmt.Errorf("cannot update the daily rollup: %w", err)
		}
	}
	return nil
}

func (b Batch) key() pgx.StrictNamedArgs {
	return pgx.StrictNamedArgs{"cluster_id": b.ClusterID, "aggregation": b.Aggregation, "hour": b.Hour}
}

// rollUpArgs returns the arguments for adding rows to the daily totals.
func (b Batch) rollUpArgs() pgx.StrictNamedArgs {
	args := b.key()
	args["cpu_over_window"] = b.rollsUpCPUOverWindow()
	return args
}

// rollsUpCPUOverWindow reports whether the daily totals multiply average cores by 3600
// seconds instead of the pod's run time. OpenCost averages over either (CPUOverWindow).
// Provisional rows always use the run time, so that any collector version subtracts the
// same amount when it replaces them.
func (b Batch) rollsUpCPUOverWindow() bool { return b.Finalized && b.Rules.CPUOverWindow }

// resetStagingTable creates staged_allocations, or empties it if the transaction
// has already staged an hour.
func resetStagingTable(ctx context.Context, tx pgx.Tx) error {
	for _, sql := range []string{sqlFile("stage_allocations"), "TRUNCATE pg_temp.staged_allocations"} {
		if _, err := tx.Exec(ctx, sql); err != nil {
			return err
		}
	}
	return nil
}

// during returns the arguments that select the scope's rows in a range of hours.
func (s Scope) during(hours Hours) pgx.StrictNamedArgs {
	return pgx.StrictNamedArgs{"cluster_id": s.ClusterID, "aggregation": s.Aggregation, "first_hour": hours.First, "end_hour": hours.End}
}
