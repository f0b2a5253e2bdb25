-- The parts of the adjustments that count from @from to before @to on a bill. What follows from late charges counts in the
-- month concerned, and the rest in the month that bills it.
SELECT subscription_uid, subscription_version_id, meter, currency, kind, account_uid, term_id, period,
       billing_period AS counted_at, amount_micros - coalesce(late_micros, 0) AS amount
  FROM adjustments
 WHERE cluster_id = @cluster_id AND billing_period >= @from AND billing_period < @to AND amount_micros <> coalesce(late_micros, 0)
 UNION ALL
SELECT subscription_uid, subscription_version_id, meter, currency, kind, account_uid, term_id, period, period, late_micros
  FROM adjustments
 WHERE cluster_id = @cluster_id AND period >= @from AND period < @to AND late_micros IS NOT NULL
