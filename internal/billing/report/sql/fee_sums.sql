-- The hours in which fees were charged, from the month @since on.
SELECT subscription_uid::text AS uid, month, currency, finalized AS final, quantity > 0 AS has_ticks, hours
  FROM charge_sums
 WHERE cluster_id = @cluster_id AND month >= @since AND charge_source = 'subscription'
   AND (@uids::uuid[] IS NULL OR subscription_uid = ANY (@uids))
