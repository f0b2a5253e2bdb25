-- The closed months whose idle shares may have changed since the close of @last, other than by late charges: a re-rating or
-- a reversal concerns them, or idle cost that the close lacked has arrived. Contracts also depend on corrections.
SELECT period
  FROM adjustments
 WHERE cluster_id = @cluster_id AND billing_period > @last AND period <= @last AND (kind IN ('rerate', 'idle') OR @contracts::boolean AND kind <> 'credit')
 UNION
SELECT date_trunc('month', i.hour)
  FROM billing_periods AS p
  JOIN idle_hours AS i ON i.hour = ANY (p.idle_awaited)
 WHERE p.cluster_id = @cluster_id AND p.period = @last AND i.cluster_id = @cluster_id AND i.amount_micros IS NOT NULL
