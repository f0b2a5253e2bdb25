-- The ledger outlives retention. A month without a partition may also predate the table.
SELECT meter, min(hour) AS first, max(hour) + interval '1 hour' AS "end"
  FROM custom_meter_hours
 WHERE cluster_id = @cluster_id AND meter = ANY (@meters::text[]) AND hour >= @first_hour AND hour < @end_hour AND row_count > 0
   AND NOT (SELECT coalesce(range_agg(span), '{}') FROM partition_spans WHERE parent = 'custom_usage') @> hour
 GROUP BY meter, date_trunc('month', hour, 'UTC')
 ORDER BY meter, first;
