-- name_matching is read through JSON because explain also runs on a schema that predates the column.
SELECT DISTINCT a.namespace, a.controller, a.controller_kind, a.pod, coalesce(r.matching, 0::smallint) AS matching
  FROM provider_allocations AS a
  LEFT JOIN (SELECT hour, (to_jsonb(h) ->> 'name_matching')::smallint AS matching
               FROM allocation_hours AS h
              WHERE cluster_id = @cluster_id AND aggregation = @aggregation AND hour >= @first_hour AND hour < @end_hour
             OFFSET 0) AS r USING (hour) -- OFFSET keeps the conversion at one per hour.
 WHERE a.cluster_id = @cluster_id
   AND a.aggregation = @aggregation
   AND a.hour >= @first_hour
   AND a.hour < @end_hour;
