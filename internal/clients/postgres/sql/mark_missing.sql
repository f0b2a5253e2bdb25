INSERT INTO missing_subscriptions (cluster_id, uid, missing_since)
SELECT @cluster_id, uid, @now
  FROM unnest(@uids::text[]::uuid[]) AS uid
ON CONFLICT (cluster_id, uid) DO UPDATE SET missing_since = excluded.missing_since;
