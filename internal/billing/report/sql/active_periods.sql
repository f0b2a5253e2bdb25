SELECT DISTINCT ON (uid) uid::text, activated_at, deactivated_at
  FROM subscriptions
 WHERE cluster_id = @cluster_id AND (@uids::uuid[] IS NULL OR uid = ANY (@uids))
 ORDER BY uid, id DESC
