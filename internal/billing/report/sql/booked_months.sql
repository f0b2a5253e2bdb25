SELECT min(window_start) AS "from", max(window_start) AS "to",
       ARRAY(SELECT DISTINCT billing_period FROM adjustments
              WHERE cluster_id = @cluster_id AND billing_period >= @from AND billing_period < @to) AS adjusted
  FROM subscription_charges
 WHERE cluster_id = @cluster_id AND window_start >= @from AND window_start < @to
