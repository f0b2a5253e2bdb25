-- The collection ledger of a range. Hours finalized before the column doubt existed are judged by their rows: each
-- probe stops at the first row of a healthy hour. to_jsonb lets this run on a schema without that column.
SELECT h.hour,
       h.state,
       h.aggregation <> @aggregation                     AS other_aggregation,
       coalesce(to_jsonb(h) ->> 'doubt', '')             AS doubt,
       coalesce(starts_with(h.last_error, 'given up: '), false) AS given_up,
       stored.found IS NOT NULL AND used.found IS NULL   AS no_usage,
       stored.found IS NOT NULL AND closed.found IS NULL AS fetched_early
  FROM allocation_hours AS h
  LEFT JOIN LATERAL (SELECT true AS found
                       FROM provider_allocations AS a
                      WHERE (a.cluster_id, a.aggregation, a.hour) = (h.cluster_id, h.aggregation, h.hour)
                      ORDER BY a.namespace, a.name
                      LIMIT 1) AS stored ON true
  LEFT JOIN LATERAL (SELECT true AS found
                       FROM provider_allocations AS a
                      WHERE (a.cluster_id, a.aggregation, a.hour) = (h.cluster_id, h.aggregation, h.hour)
                        AND (a.cpu_core_usage_avg > 0 OR a.ram_bytes_usage_avg > 0)
                      ORDER BY a.namespace, a.name
                      LIMIT 1) AS used ON true
  LEFT JOIN LATERAL (SELECT true AS found
                       FROM provider_allocations AS a
                      WHERE (a.cluster_id, a.aggregation, a.hour) = (h.cluster_id, h.aggregation, h.hour)
                        AND a.collected_at >= h.hour + interval '55 minutes' -- A run's clock may be five minutes slow.
                      ORDER BY a.namespace, a.name
                      LIMIT 1) AS closed ON true
 WHERE h.cluster_id = @cluster_id
   AND h.hour >= @first_hour
   AND h.hour < @end_hour
 ORDER BY h.hour;
