-- The one-time fees and manual credits that concern a month, with the columns of month_adjustments.sql that they use.
SELECT kind, coalesce(subscription_uid::text, '') AS uid, coalesce(subscription_version_id, 0) AS version_id, period,
       coalesce(meter, '') AS meter, id AS adjustment_id, currency, amount_micros AS amount, coalesce(account_uid::text, '') AS account_uid
  FROM adjustments
 WHERE cluster_id = @cluster_id AND kind IN ('fee', 'credit') AND period = @from
   AND (subscription_uid IS NULL OR subscription_uid = ANY (@uids::uuid[]))
