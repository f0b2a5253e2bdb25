-- The columns of charge_sums.sql for adjustments. Those that follow from a BillingAccount need @with_accounts.
SELECT coalesce(subscription_version_id, 0) AS version_id, coalesce(meter, '') AS meter, currency, amount_micros AS amount,
       0 AS provisional, billing_period AS time, period AS concerns, kind,
       coalesce(account_uid::text, '') AS account_uid, coalesce(term_id, '') AS term_id
  FROM adjustments
 WHERE cluster_id = @cluster_id AND billing_period >= @from AND billing_period < @to
   AND (@uids::uuid[] IS NULL OR subscription_uid = ANY (@uids))
   AND (@with_accounts::boolean OR account_uid IS NULL)
