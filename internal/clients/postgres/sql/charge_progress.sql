-- The watermark of a restored Subscription is stored under its original uid.
SELECT (SELECT hour FROM charge_runs WHERE cluster_id = @cluster_id) AS run_hour,
       (SELECT w.finalized_through + interval '1 hour'
          FROM subscription_watermarks AS w
         WHERE w.cluster_id = @cluster_id
           AND w.subscription_uid = coalesce(r.original_uid, u.uid)) AS final_before,
       EXISTS (SELECT
                 FROM pg_locks
                WHERE locktype = 'advisory' AND granted AND (classid, objid, objsubid) = (@work::int::oid, @scope::int::oid, 2)
                  AND database = (SELECT oid FROM pg_database WHERE datname = current_database())) AS running
  FROM unnest(@uids::text[]::uuid[]) WITH ORDINALITY AS u (uid, position)
  LEFT JOIN subscription_restores AS r ON r.cluster_id = @cluster_id AND r.uid = u.uid
 ORDER BY u.position;
