-- The Subscriptions that were created in, or restored into, the namespaces with the given uids. Restoring one that had
-- already been deleted does not show that its charges belong to the namespace.
WITH bound AS (
    SELECT subscription_uid AS uid
      FROM subscription_namespaces
     WHERE cluster_id = @cluster_id AND namespace_uid = ANY (@namespace_uids::uuid[])
)
SELECT uid::text FROM bound
 UNION
SELECT r.original_uid::text
  FROM bound
  JOIN subscription_restores AS r ON r.cluster_id = @cluster_id AND r.uid = bound.uid
 WHERE NOT EXISTS (SELECT FROM subscriptions AS s
                    WHERE s.cluster_id = @cluster_id AND s.uid = r.original_uid AND s.deleted_at <= r.restored_at)
