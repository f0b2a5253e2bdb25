-- Existing Subscriptions and their deleted ancestors. Parents are matched by uid only: a reused name would join
-- unrelated families.
WITH RECURSIVE newest AS MATERIALIZED (
    SELECT DISTINCT ON (uid) id, uid, namespace, name, content_hash, offering_uid, parent_namespace, parent_name,
           parent_uid, compatibility_root, activated_at, deactivated_at, deleted_at, offering_namespace, offering_name, labels
      FROM subscriptions
     WHERE cluster_id = @cluster_id
     ORDER BY uid, id DESC
), restored AS (
    SELECT DISTINCT ON (original_uid) original_uid, uid, restored_at, completed_at
      FROM subscription_restores
     WHERE cluster_id = @cluster_id
     ORDER BY original_uid, id DESC
), needed AS (
    SELECT id, parent_uid, parent_namespace, parent_name
      FROM newest
     WHERE deleted_at IS NULL
     UNION
    SELECT parent.id, parent.parent_uid, parent.parent_namespace, parent.parent_name
      FROM needed AS child
      JOIN newest AS parent
        ON parent.uid = child.parent_uid
     WHERE parent.deleted_at IS NOT NULL
)
SELECT newest.id,
       newest.uid::text                        AS uid,
       newest.namespace,
       newest.name,
       newest.content_hash,
       newest.offering_namespace,
       newest.offering_name,
       coalesce(newest.offering_uid::text, '') AS offering_uid,
       coalesce(newest.parent_namespace, '')   AS parent_namespace,
       coalesce(newest.parent_name, '')        AS parent_name,
       coalesce(newest.parent_uid::text, '')   AS parent_uid,
       coalesce(newest.compatibility_root, '') AS compatibility_root,
       newest.activated_at,
       newest.deactivated_at,
       newest.deleted_at,
       newest.labels,
       EXISTS (SELECT FROM subscription_namespaces AS n
                WHERE n.cluster_id = @cluster_id AND n.subscription_uid = coalesce(restored.uid, newest.uid)) AS has_namespace_uid,
       coalesce(restored.uid::text, '')        AS restored_uid,
       restored.restored_at,
       restored.completed_at IS NOT NULL       AS restore_completed,
       restored.uid IS NOT NULL
       AND NOT EXISTS (SELECT FROM restore_evidence AS e WHERE e.cluster_id = @cluster_id AND e.uid = restored.uid)
       AND (SELECT count(DISTINCT n.namespace_uid) > 1
              FROM subscription_namespaces AS n
             WHERE n.cluster_id = @cluster_id AND n.subscription_uid IN (restored.uid, newest.uid)) AS restore_lacks_evidence
  FROM newest
  JOIN needed USING (id)
  LEFT JOIN restored ON restored.original_uid = newest.uid
 ORDER BY newest.uid;
