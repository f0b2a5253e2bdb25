-- The months in [@from, @to) that have a charge or an adjustment. A zero fee without a currency does not count.
SELECT month
  FROM generate_series((SELECT date_trunc('month', min(window_start))
                          FROM subscription_charges
                         WHERE cluster_id = @cluster_id AND window_start >= @from AND window_start < @to),
                       @to::timestamptz - interval '1 month', interval '1 month') AS month
 CROSS JOIN LATERAL (SELECT
                       FROM subscription_charges
                      WHERE cluster_id = @cluster_id AND window_start >= month AND window_start < month + interval '1 month'
                        AND (currency IS NOT NULL OR amount_micros <> 0)
                      LIMIT 1) AS charged
 UNION
SELECT billing_period
  FROM adjustments
 WHERE cluster_id = @cluster_id AND billing_period >= @from AND billing_period < @to
 ORDER BY 1
