-- One row for each hour of the range, with or without a ledger entry.
-- ORDER BY over a range forces an index probe. For EXISTS or an equality, the planner expects an early match and scans
-- the whole partition for each hour that has no rows.
SELECT h.hour,
       coalesce(l.state, '') AS state,
       coalesce(l.doubt, '') AS doubt,
       CASE WHEN l.doubt IS NOT NULL THEN l.updated_at END AS doubted_at,
       (SELECT a.hour FROM provider_allocations AS a
         WHERE a.cluster_id = @cluster_id AND a.aggregation = @aggregation AND a.hour BETWEEN h.hour AND h.hour
           AND NOT a.is_finalized
         ORDER BY a.hour LIMIT 1) IS NOT NULL AS has_open,
       (SELECT a.hour FROM provider_allocations AS a
         WHERE a.cluster_id = @cluster_id AND a.aggregation = @aggregation AND a.hour BETWEEN h.hour AND h.hour
           AND a.is_finalized
         ORDER BY a.hour LIMIT 1) IS NOT NULL AS has_final
  FROM generate_series(@first_hour::timestamptz, @last_hour::timestamptz, interval '1 hour') AS h (hour)
  LEFT JOIN allocation_hours AS l
    ON l.cluster_id = @cluster_id AND l.aggregation = @aggregation AND l.hour = h.hour
 ORDER BY h.hour;
