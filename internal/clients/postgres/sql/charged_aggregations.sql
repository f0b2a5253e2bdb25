-- The aggregation that each collected hour was charged by, which matters after a change of OPENCOST_AGGREGATE.
SELECT DISTINCT ON (hour) hour, aggregation
  FROM allocation_hours
  LEFT JOIN (SELECT hour, aggregation, min(counted_at) AS counted_at
               FROM usage_claims
              WHERE cluster_id = @cluster_id AND hour >= @first_hour AND hour < @end_hour
              GROUP BY 1, 2) AS c USING (hour, aggregation)
 WHERE cluster_id = @cluster_id AND hour >= @first_hour AND hour < @end_hour AND row_count > 0
 ORDER BY hour, counted_at NULLS LAST, aggregation <> @aggregation, updated_at DESC, aggregation
