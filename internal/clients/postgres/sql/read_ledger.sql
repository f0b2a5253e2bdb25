-- One row for each hour of the range, with or without a ledger entry. Each EXISTS is one index probe.
SELECT h.hour,
       coalesce(l.state, '') AS state,
       coalesce(l.doubt, '') AS doubt,
       CASE WHEN l.doubt IS NOT NULL THEN l.updated_at END AS doubted_at,
       EXISTS (SELECT FROM provider_allocations AS a
                WHERE a.cluster_id = @cluster_id AND a.aggregation = @aggregation AND a.hour = h.hour
                  AND NOT a.is_finalized) AS has_open,
       EXISTS (SELECT FROM provider_allocations AS a
                WHERE a.cluster_id = @cluster_id AND a.aggregation = @aggregation AND a.hour = h.hour
                  AND a.is_finalized) AS has_final
  FROM generate_series(@first_hour::timestamptz, @last_hour::timestamptz, interval '1 hour') AS h (hour)
  LEFT JOIN allocation_hours AS l
    ON l.cluster_id = @cluster_id AND l.aggregation = @aggregation AND l.hour = h.hour
 ORDER BY h.hour;
