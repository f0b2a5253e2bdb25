package postgres

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
)

// inlineUsageSQL is the usage query with common table expressions in place of the
// temporary tables of [StageUsage], which a hot standby does not allow.
var inlineUsageSQL = `
WITH usage_periods AS MATERIALIZED (
    SELECT (n - 1)::integer AS subscription, version_id, active_from, active_to, first_window, end_window, cpu_basis, gpu_basis, ram_basis
      FROM unnest(@version_ids::bigint[], @active_from::bigint[], @active_to::bigint[], @first_windows::timestamptz[], @end_windows::timestamptz[],
                  @cpu_bases::text[], @gpu_bases::text[], @ram_bases::text[])
           WITH ORDINALITY AS p (version_id, active_from, active_to, first_window, end_window, cpu_basis, gpu_basis, ram_basis, n)
), usage_sources ` + usageSourceColumns + ` AS MATERIALIZED (` + expandUsageSourcesSQL + `)
SELECT subscription, hour, pricebook_id, share_seconds, core_seconds, gpu_seconds, byte_seconds, pv_byte_hours, network_bytes
  FROM (` + usageMatchesSQL + usageSQL + `) AS usage
 ORDER BY subscription, hour, pricebook_id, share_seconds`

// PrepareInlineUsage sets up a session for a [UsageQuery] with Inline Subscriptions.
// These have no statistics, so it tells the planner to use hash joins. Close the
// connection after use.
func PrepareInlineUsage(ctx context.Context, db DB) error {
	if _, err := db.Exec(ctx, disableJITSQL+disableNestedLoopsSQL+"SET enable_mergejoin = off"); err != nil {
		return fmt.Errorf("cannot configure the session for reading usage: %w", err)
	}
	return nil
}

// statement returns the SQL and the arguments of q.
func (q UsageQuery) statement() (string, pgx.StrictNamedArgs) {
	args := pgx.StrictNamedArgs{
		"cluster_id": q.ClusterID, "aggregation": q.Aggregation, "first_hour": q.First, "end_hour": q.End,
		"count_first": q.TotalsFor.First, "count_end": q.TotalsFor.End,
	}
	if q.Inline == nil {
		return usageMatchesSQL + usageSQL, args
	}
	var versions, from, to []int64
	var firsts, ends []time.Time
	var cpu, gpu, ram []string
	for s := range q.Inline {
		versions, from, to = append(versions, s.VersionID), append(from, s.ActiveFrom.Unix()), append(to, s.activeToUnix())
		firsts, ends = append(firsts, s.FirstWindow), append(ends, s.EndWindow)
		cpu, gpu, ram = append(cpu, string(s.Bases.CPU)), append(gpu, string(s.Bases.GPU)), append(ram, string(s.Bases.RAM))
	}
	args["cpu_bases"], args["gpu_bases"], args["ram_bases"] = cpu, gpu, ram
	args["version_ids"], args["active_from"], args["active_to"], args["first_windows"], args["end_windows"] = versions, from, to, firsts, ends
	return inlineUsageSQL, args
}
