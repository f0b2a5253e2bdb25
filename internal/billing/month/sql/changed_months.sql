-- The closed months whose amounts may have changed since the close of @last, other than by late charges: an adjustment
-- other than a fee or a manual credit concerns them, or idle cost or a cloud's delivery that the close lacked has arrived.
-- idle says whether that can change the idle shares. A month can be listed several times.
SELECT period AS month, kind IN ('rerate', 'idle') AS idle, false AS cloud
  FROM adjustments
 WHERE cluster_id = @cluster_id AND billing_period > @last AND period <= @last AND kind NOT IN ('fee', 'credit')
 UNION
SELECT date_trunc('month', i.hour), true, false
  FROM billing_periods AS p
  JOIN idle_hours AS i ON i.hour = ANY (p.idle_awaited)
 WHERE p.cluster_id = @cluster_id AND p.period = @last AND i.cluster_id = @cluster_id AND i.amount_micros IS NOT NULL
 UNION
SELECT d.period, false, true
  FROM billing_periods AS p
  JOIN cloud_deliveries AS d ON d.cluster_id = @cluster_id AND d.period <= @last AND d.id <> ALL (coalesce(p.cloud_deliveries, '{}'))
 WHERE p.cluster_id = @cluster_id AND p.period = @last AND @cloud::boolean
