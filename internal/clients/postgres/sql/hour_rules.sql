-- Read through JSON because explain also runs on a schema that predates these columns.
SELECT hour, (entry ->> 'cpu_average' = 'window') IS TRUE AS cpu_over_window,
       coalesce((entry ->> 'name_matching')::smallint, 0::smallint) AS matching
  FROM allocation_hours AS h, to_jsonb(h) AS entry
 WHERE cluster_id = @cluster_id AND aggregation = @aggregation AND hour >= @first_hour AND hour < @end_hour
