UPDATE subscription_restores
   SET completed_at = @completed_at
 WHERE cluster_id = @cluster_id
   AND uid = ANY (@uids::text[]::uuid[])
   AND completed_at IS NULL;
