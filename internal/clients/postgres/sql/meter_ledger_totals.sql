SELECT meter,
       count(*) FILTER (WHERE state = 'failed' AND NOT {{hour_is_settled}}) AS failed,
       count(*) FILTER (WHERE doubt IS NOT NULL AND NOT {{hour_is_settled}}) AS doubtful,
       count(*) FILTER (WHERE doubt IS NOT NULL AND {{hour_is_settled}}) AS incomplete
  FROM custom_meter_hours AS l
 WHERE cluster_id = @cluster_id AND (state = 'failed' OR doubt IS NOT NULL)
 GROUP BY meter;
