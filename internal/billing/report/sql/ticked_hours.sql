-- Those of @hours in which a fee has ticks.
SELECT subscription_uid::text AS uid, window_start AS hour
  FROM subscription_charges
 WHERE cluster_id = @cluster_id AND subscription_uid = ANY (@uids::uuid[]) AND window_start = ANY (@hours::timestamptz[])
   AND charge_source = 'subscription' AND quantity > 0
