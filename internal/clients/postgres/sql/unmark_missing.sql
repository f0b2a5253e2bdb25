DELETE FROM missing_subscriptions
 WHERE cluster_id = @cluster_id
   AND uid = ANY (@uids::text[]::uuid[]);
