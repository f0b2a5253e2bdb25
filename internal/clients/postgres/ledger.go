package postgres

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
)

// ReadBoundaryInput returns the input for computing the boundary, the hour before which
// all usage is final and can no longer change. It includes the hours [first, last] of
// the ledger, the table that records the outcome of fetching each hour from OpenCost.
// The caller sets the Collecting field.
func ReadBoundaryInput(ctx context.Context, db DB, s Scope, first, last time.Time) (collection.BoundaryInput, error) {
	purpose := fmt.Sprintf("read the ledger of cluster %q", s.ClusterID)
	input, err := One[collection.BoundaryInput](ctx, db, NewQuery(purpose, sqlFile("ledger_span"), pgx.StrictNamedArgs{"cluster_id": s.ClusterID, "aggregation": s.Aggregation}))
	if err != nil {
		return input, err
	}
	input.Ledger.Entries, err = All[collection.Entry](ctx, db, NewQuery(purpose, sqlFile("read_ledger"), pgx.StrictNamedArgs{
		"cluster_id": s.ClusterID, "aggregation": s.Aggregation, "first_hour": first, "last_hour": last,
	}))
	return input, err
}

// An HourRecord is the outcome of collecting one hour. Doubt, if set, is why its usage
// may be incomplete.
type HourRecord struct {
	Hour  time.Time
	State collection.State
	Doubt collection.Doubt
	Late  int64 // Final rows that differ from the response; see collection.Late.
	Err   error // The fetch error, if any.

	// Rows is the number of stored rows, if the caller knows it. Otherwise they are counted.
	Rows *int64

	// Corrections counts anomalies in the hour's final rows. Only GPUs without usage
	// (idle), usage without GPUs (dropped) and mismeasured rows are stored.
	Corrections collection.Corrections

	// Rules say how to interpret the CPU averages and workload names of the rows just
	// stored. Nil keeps the recorded rules.
	Rules *collection.Rules
}

// RecordHour upserts the ledger entry of an hour. An unchanged entry is not
// written, but every failure is counted.
func RecordHour(ctx context.Context, db DB, s Scope, r HourRecord, at time.Time) error {
	var failures int
	var lastError *string
	if r.Err != nil {
		text := sanitizeMessage(r.Err.Error())
		failures = 1
		lastError = &text
	}

	var average, matching any
	if r.Rules != nil {
		average = "lifetime"
		matching = int16(r.Rules.Matching)
		if r.Rules.CPUOverWindow {
			average = "window"
		}
	}

	return exec(ctx, db, NewQuery(fmt.Sprintf("record hour %q as %s", r.Hour.UTC().Format(time.RFC3339), r.State), sqlFile("record_hour"), pgx.StrictNamedArgs{
		"cluster_id": s.ClusterID, "aggregation": s.Aggregation, "hour": r.Hour, "state": string(r.State),
		"failures": failures, "last_error": lastError, "late_changes": r.Late, "updated_at": at,
		"cpu_average": average, "name_matching": matching, "doubt": string(r.Doubt), "row_count": r.Rows,
		"idle_gpu_rows": r.Corrections.IdleGPUs, "dropped_gpu_rows": r.Corrections.DroppedGPUs,
		"no_cpu_rows": r.Corrections.Mismeasured[collection.NoCPU], "no_memory_rows": r.Corrections.Mismeasured[collection.NoMemory],
	}))
}

// sanitizeMessage truncates text and replaces the bytes that PostgreSQL rejects.
func sanitizeMessage(text string) string {
	const limit = 2000
	text = strings.ReplaceAll(strings.ToValidUTF8(text, "\uFFFD"), "\x00", "\uFFFD")
	if len(text) > limit {
		text = strings.ToValidUTF8(text[:limit], "") + "…"
	}
	return text
}

// FinalizeBounds selects the hours to finalize without another fetch.
type FinalizeBounds struct {
	Pinned   time.Time   // The hour of the run. Earlier hours of the scope are finalized.
	Oldest   time.Time   // The oldest hour that is still fetched; the bound for other aggregations.
	Excluded []time.Time // Hours of the scope that stay provisional regardless of age.
}

// FinalizeRemaining finalizes the rows that earlier runs left provisional and
// returns their number.
func FinalizeRemaining(ctx context.Context, db DB, s Scope, t FinalizeBounds, at time.Time) (int64, error) {
	return One[int64](ctx, db, NewQuery(fmt.Sprintf("finalize provisional allocations before hour %q", t.Pinned.UTC().Format(time.RFC3339)), sqlFile("finalize_remaining"), pgx.StrictNamedArgs{
		"cluster_id": s.ClusterID, "aggregation": s.Aggregation, "pinned": t.Pinned, "oldest": t.Oldest,
		"excluded_hours": append([]time.Time{}, t.Excluded...), "updated_at": at,
	}))
}

// SummaryIsStale reports whether the summary view differs from the daily rollup on
// any day in [first, last].
func SummaryIsStale(ctx context.Context, db DB, s Scope, first, last time.Time) (bool, error) {
	return One[bool](ctx, db, NewQuery("compare the summary of the allocations", sqlFile("summary_is_stale"), pgx.StrictNamedArgs{
		"cluster_id": s.ClusterID, "aggregation": s.Aggregation, "first_day": first.UTC(), "last_day": last.UTC(),
	}))
}

// RefreshSummary refreshes the summary view without blocking readers.
func RefreshSummary(ctx context.Context, db DB) error {
	return exec(ctx, db, NewQuery("refresh the summary of the allocations", sqlFile("refresh_summary")))
}
