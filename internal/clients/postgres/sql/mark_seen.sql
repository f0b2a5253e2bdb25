UPDATE unsettled_subscriptions
   SET last_seen_at = @now
 WHERE cluster_id = @cluster_id
   AND uid = ANY (@uids::text[]::uuid[] || ARRAY(SELECT original_uid
                                                   FROM subscription_restores
                                                  WHERE cluster_id = @cluster_id
                                                    AND uid = ANY (@uids::text[]::uuid[])))
   AND (last_seen_at IS NULL OR last_seen_at < @now);
