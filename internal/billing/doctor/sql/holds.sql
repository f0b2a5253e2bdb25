-- The held hours, the oldest first, without those that only wait for later samples or for another hold.
SELECT meter, namespace, cause, min(hour) AS first_hour, count(DISTINCT hour) AS hours, (array_agg(detail ORDER BY hour, class))[1] AS detail
  FROM custom_doubts
 WHERE cluster_id = @cluster_id AND held AND cause NOT IN ('unconfirmed', 'previous_hour')
 GROUP BY meter, namespace, cause
 ORDER BY first_hour, meter, namespace, cause;
