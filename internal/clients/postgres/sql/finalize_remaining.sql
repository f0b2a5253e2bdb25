-- Finalizes rows that will not be fetched again. Rows of another aggregation are left to its collector until they are too
-- old to fetch. A failed hour keeps its ledger state.
WITH finalized AS (
    UPDATE provider_allocations AS a
       SET is_finalized = true
     WHERE a.cluster_id = @cluster_id
       AND NOT a.is_finalized
       AND (a.aggregation = @aggregation AND a.hour < @pinned AND a.hour <> ALL (@excluded_hours::timestamptz[])
            OR a.aggregation <> @aggregation AND a.hour < @oldest)
    RETURNING a.aggregation, a.hour, a.namespace, a.controller_kind, a.controller, a.cpu_core_usage_avg,
              extract(epoch FROM a.alloc_end - a.alloc_start) AS seconds
), rolled_up AS (
    -- Provisional rows were added to their day by run time. A window average of CPU covers the rest of the hour too.
    UPDATE allocation_days AS d
       SET cpu_core_seconds = trim_scale(d.cpu_core_seconds + rest.core_seconds)
      FROM (SELECT aggregation, (hour AT TIME ZONE 'UTC')::date AS day, f.namespace, f.controller_kind, f.controller,
                   sum(f.cpu_core_usage_avg * (3600 - f.seconds)) AS core_seconds
              FROM finalized AS f
              JOIN allocation_hours AS l USING (aggregation, hour)
             WHERE l.cluster_id = @cluster_id AND l.cpu_average = 'window' AND f.seconds > 0 AND f.seconds < 3600
             GROUP BY 1, 2, 3, 4, 5) AS rest
     WHERE d.cluster_id = @cluster_id
       AND (d.aggregation, d.day, d.namespace, d.controller_kind, d.controller)
           = (rest.aggregation, rest.day, rest.namespace, rest.controller_kind, rest.controller)
), hours AS (
    SELECT aggregation, hour, count(*) AS row_count
      FROM finalized
     GROUP BY aggregation, hour
), settled AS (
    UPDATE allocation_hours AS l
       SET state = 'final', updated_at = @updated_at
      FROM hours AS h
     WHERE l.cluster_id = @cluster_id
       AND l.aggregation = h.aggregation
       AND l.hour = h.hour
       AND l.state = 'open'
)
SELECT coalesce(sum(row_count), 0)::bigint AS row_count
  FROM hours;
