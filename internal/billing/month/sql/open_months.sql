-- The months in [@from, @to) that have a charge or an adjustment, other than one that was reversed because it named the wrong
-- month. has_amounts is false for a month that has only zero fees without a currency. A month can be listed twice.
SELECT month, priced.first_hour IS NOT NULL AS has_amounts
  FROM (SELECT month, month + interval '1 month' AS until
          FROM generate_series((SELECT date_trunc('month', min(window_start))
                                  FROM subscription_charges
                                 WHERE cluster_id = @cluster_id AND window_start >= @from AND window_start < @to),
                               (SELECT max(window_start)
                                  FROM subscription_charges
                                 WHERE cluster_id = @cluster_id AND window_start >= @from AND window_start < @to),
                               interval '1 month') AS month
        OFFSET 0) AS months -- Keeps the date arithmetic out of the next queries, which a hub sends to the server.
 CROSS JOIN LATERAL (SELECT min(window_start) AS first_hour
                       FROM subscription_charges
                      WHERE cluster_id = @cluster_id AND window_start >= month AND window_start < until) AS charged
 CROSS JOIN LATERAL (SELECT min(window_start) AS first_hour
                       FROM subscription_charges
                      WHERE cluster_id = @cluster_id AND window_start >= month AND window_start < until
                        AND (currency IS NOT NULL OR amount_micros <> 0)) AS priced
 WHERE charged.first_hour IS NOT NULL
 UNION
SELECT billing_period, true
  FROM adjustments AS a
 WHERE cluster_id = @cluster_id AND billing_period >= @from AND billing_period < @to AND NOT
{{void_adjustment}}
