-- The columns of charge_sums.sql for adjustments.
SELECT subscription_version_id AS version_id, coalesce(meter, '') AS meter, currency, amount_micros AS amount,
       0 AS provisional, billing_period AS time
  FROM adjustments
 WHERE cluster_id = @cluster_id AND billing_period >= @from AND billing_period < @to
   AND (@uids::uuid[] IS NULL OR subscription_uid = ANY (@uids))
