-- The manual credits that concern a month, with the columns of month_adjustments.sql that they use.
SELECT kind, subscription_uid::text AS uid, subscription_version_id AS version_id, period,
       coalesce(meter, '') AS meter, id AS adjustment_id, currency, amount_micros AS amount
  FROM adjustments
 WHERE cluster_id = @cluster_id AND kind = 'credit' AND period = @from AND subscription_uid = ANY (@uids::uuid[])
