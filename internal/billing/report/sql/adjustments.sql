-- The columns of charge_sums.sql for adjustments. Those that follow from a BillingAccount need @with_accounts.
SELECT coalesce(subscription_version_id, 0) AS version_id, coalesce(meter, '') AS meter, currency, amount,
       0 AS provisional, counted_at AS time, period AS concerns, kind,
       coalesce(account_uid::text, '') AS account_uid, coalesce(term_id, '') AS term_id
  FROM ({{counted_adjustments}}) AS a
 WHERE (@uids::uuid[] IS NULL OR subscription_uid = ANY (@uids))
   AND (@with_accounts::boolean OR account_uid IS NULL)
