UPDATE custom_meter_hours
   SET row_count = stored.n, state = CASE WHEN stored.n = 0 THEN 'empty' ELSE 'final' END, digest = NULL,
       sample_count = @sample_count, uncounted = @uncounted
  FROM (SELECT count(*) FROM custom_usage WHERE cluster_id = @cluster_id AND meter = @meter AND hour = @hour) AS stored (n)
 WHERE cluster_id = @cluster_id AND meter = @meter AND hour = @hour;
