-- The sums of a month with the days from @first_day to @last_day, which take most of the time to read.
SELECT subscription_version_id AS version_id, charge_source AS meter, currency, finalized AS final, hours,
       daily_micros[@first_day::int : @last_day::int]::bigint[] AS daily
  FROM charge_sums
 WHERE cluster_id = @cluster_id AND month = @month
   AND (@uids::uuid[] IS NULL OR subscription_uid = ANY (@uids))
   AND (NOT @final_only::boolean OR finalized) AND (NOT @usage_only::boolean OR charge_source <> 'subscription')
