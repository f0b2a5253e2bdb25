-- Read through JSON because explain also runs on a schema that predates the column.
SELECT meter, measured, unclaimed, unrated, nullif(to_jsonb(c) -> 'unbilled', 'null') AS unbilled
  FROM usage_claims AS c
 WHERE cluster_id = @cluster_id
   AND aggregation = @aggregation
   AND hour = coalesce(@hour::timestamptz, (SELECT max(hour) FROM usage_claims WHERE cluster_id = @cluster_id AND aggregation = @aggregation));
