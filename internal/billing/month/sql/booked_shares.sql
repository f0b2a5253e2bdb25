-- The idle shares of a month that are billed before @before, or all of them.
SELECT kind, subscription_uid::text AS uid, subscription_version_id AS version_id, period, meter,
       id AS adjustment_id, currency, amount_micros AS amount
  FROM adjustments
 WHERE cluster_id = @cluster_id AND kind = 'idle' AND period = @from AND (@before::timestamptz IS NULL OR billing_period < @before)
   AND (@uids::uuid[] IS NULL OR subscription_uid = ANY (@uids))
