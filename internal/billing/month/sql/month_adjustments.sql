-- The adjustments that concern a month and are billed before @before, or all of them. Fees and manual credits follow the settlement.
SELECT kind, coalesce(subscription_uid::text, '') AS uid, coalesce(subscription_version_id, 0) AS version_id,
       period, coalesce(meter, '') AS meter, id AS adjustment_id, currency, amount_micros AS amount, quantity,
       coalesce(account_uid::text, '') AS account_uid, coalesce(term_id, '') AS term_id
  FROM adjustments
 WHERE cluster_id = @cluster_id AND kind NOT IN ('fee', 'credit') AND period = @from AND (@before::timestamptz IS NULL OR billing_period < @before)
   AND (@uids::uuid[] IS NULL OR subscription_uid IS NULL OR subscription_uid = ANY (@uids))
