-- The sums of a month. Reading the days takes most of the time, so they are optional.
SELECT subscription_version_id AS version_id, month, charge_source AS meter, currency, finalized AS final, amount_micros::bigint AS amount,
       CASE WHEN @daily::boolean THEN hours END AS hours, CASE WHEN @daily THEN daily_micros::bigint[] END AS daily
  FROM charge_sums
 WHERE cluster_id = @cluster_id AND month = @month
   AND (@uids::uuid[] IS NULL OR subscription_uid = ANY (@uids))
   AND (NOT @final_only::boolean OR finalized)
