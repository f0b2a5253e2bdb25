SELECT min(window_start) AS "from", max(window_start) AS "to"
  FROM subscription_charges
 WHERE cluster_id = @cluster_id AND window_start >= @from AND window_start < @to
