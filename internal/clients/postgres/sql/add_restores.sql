INSERT INTO subscription_restores (cluster_id, uid, original_uid, activated_at, restored_at)
SELECT @cluster_id, uid, original_uid, activated_at, @restored_at
  FROM unnest(@uids::text[]::uuid[], @original_uids::text[]::uuid[], @activated_ats::timestamptz[])
       AS given (uid, original_uid, activated_at)
 ORDER BY uid;
