-- What is stored for each hour in [@from, @to). After a change of OPENCOST_AGGREGATE, an hour has the aggregation that
-- it was charged by.
SELECT DISTINCT ON (h.hour)
       h.hour, coalesce(l.aggregation, '') AS aggregation, coalesce(l.state, '') AS state, coalesce(l.doubt, '') AS doubt,
       coalesce(l.row_count, 0) AS collected_rows, a.is_finalized IS NOT NULL AS stored, a.is_finalized IS TRUE AS final, c.counted_at
  FROM generate_series(@from, @to::timestamptz - interval '1 hour', interval '1 hour') AS h (hour)
  LEFT JOIN allocation_hours AS l ON l.cluster_id = @cluster_id AND l.hour = h.hour
  LEFT JOIN LATERAL (SELECT min(counted_at) AS counted_at
                       FROM usage_claims
                      WHERE cluster_id = @cluster_id AND aggregation = l.aggregation AND hour = h.hour) AS c ON true
  LEFT JOIN LATERAL (SELECT is_finalized
                       FROM provider_allocations
                      WHERE cluster_id = @cluster_id AND aggregation = l.aggregation AND hour = h.hour
                      ORDER BY namespace, name
                      LIMIT 1) AS a ON true
 ORDER BY h.hour, c.counted_at NULLS LAST, a.is_finalized IS NOT TRUE, l.aggregation <> @aggregation
