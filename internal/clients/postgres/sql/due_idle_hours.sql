-- Hours that keep failing come last, so that they do not use up a run's attempts.
SELECT hour
  FROM idle_hours
 WHERE cluster_id = @cluster_id AND hour >= @oldest AND amount_micros IS NULL
 GROUP BY hour
 ORDER BY max(failures), hour;
