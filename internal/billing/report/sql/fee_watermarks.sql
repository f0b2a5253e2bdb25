SELECT subscription_uid::text AS uid, finalized_through AS hour
  FROM subscription_watermarks
 WHERE cluster_id = @cluster_id AND (@uids::uuid[] IS NULL OR subscription_uid = ANY (@uids))
