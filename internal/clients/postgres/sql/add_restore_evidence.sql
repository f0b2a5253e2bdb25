-- Stores the evidence that candidates come from a backup, and returns those with an annotation that names no other Subscription
-- of their namespace, or no earlier namespace of its name.
WITH joined AS MATERIALIZED (
{{namespace_accounts}}
), candidate AS (
    -- The controller copies the recorded activation to a linked object, so only the time that it had before counts.
    SELECT given.*, link.original_uid AS linked_uid, link.restored_at,
           CASE WHEN link.uid IS NULL THEN given.activated_at ELSE link.activated_at END AS restored_activation
      FROM jsonb_to_recordset(@candidates::jsonb) AS given (
           uid uuid, namespace text, name text, offering_namespace text, offering_name text, parent_namespace text,
           parent_name text, activated_at timestamptz, labelled boolean, restored_from text, namespace_uid uuid,
           namespace_restored_from text)
      LEFT JOIN subscription_restores AS link ON link.cluster_id = @cluster_id AND link.uid = given.uid
), annotated AS (
    SELECT candidate.uid,
           (SELECT s.uid
              FROM subscriptions AS s
             WHERE s.cluster_id = @cluster_id AND s.namespace = candidate.namespace AND s.uid <> candidate.uid
               AND s.uid = coalesce((SELECT original_uid FROM subscription_restores WHERE cluster_id = @cluster_id AND uid = named.uid), named.uid)
             LIMIT 1) AS original_uid
      FROM candidate
     CROSS JOIN LATERAL (SELECT CASE WHEN restored_from ~* '^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$' THEN restored_from::uuid END) AS named (uid)
     WHERE restored_from <> ''
     UNION ALL
    -- Any Subscription of the earlier namespace stands for it.
    SELECT candidate.uid,
           (SELECT bound.subscription_uid
              FROM subscription_namespaces AS bound
              LEFT JOIN subscription_restores AS link ON link.cluster_id = @cluster_id AND link.uid = bound.subscription_uid
             WHERE bound.cluster_id = @cluster_id AND bound.namespace_uid = named.uid AND named.uid <> candidate.namespace_uid
               AND EXISTS (SELECT FROM subscriptions AS s
                            WHERE s.cluster_id = @cluster_id AND s.namespace = candidate.namespace
                              AND s.uid = coalesce(link.original_uid, bound.subscription_uid))
             ORDER BY bound.subscription_uid
             LIMIT 1)
      FROM candidate
     CROSS JOIN LATERAL (SELECT CASE WHEN namespace_restored_from ~* '^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$'
                                     THEN namespace_restored_from::uuid END) AS named (uid)
     WHERE namespace_restored_from <> ''
), inferred AS (
    SELECT candidate.uid, found.*
      FROM candidate
     CROSS JOIN LATERAL (
           WITH named AS (
               SELECT s.*, ids.first_id, bound.namespace_uid,
                      candidate.restored_activation = s.activated_at
                      OR candidate.restored_activation IN (SELECT activated_at FROM subscription_restores
                                                            WHERE cluster_id = @cluster_id AND original_uid = s.uid AND uid <> candidate.uid) AS has_status
                 FROM (SELECT min(id) AS first_id, max(id) AS id
                         FROM subscriptions
                        WHERE cluster_id = @cluster_id AND namespace = candidate.namespace AND name = candidate.name AND activated_at IS NOT NULL
                        GROUP BY uid) AS ids
                 JOIN subscriptions AS s ON s.cluster_id = @cluster_id AND s.id = ids.id
                 LEFT JOIN subscription_namespaces AS bound ON bound.cluster_id = @cluster_id AND bound.subscription_uid = s.uid
           )
           SELECT s.uid AS original_uid, CASE WHEN EXISTS (SELECT FROM named WHERE has_status) THEN 'status' ELSE 'label' END AS kind
             FROM named AS s
            WHERE candidate.uid NOT IN (SELECT uid FROM named)
              AND s.uid = coalesce(candidate.linked_uid, s.uid)
              AND (s.offering_namespace, s.offering_name, coalesce(s.parent_namespace, ''), coalesce(s.parent_name, ''))
                  = (candidate.offering_namespace, candidate.offering_name, candidate.parent_namespace, candidate.parent_name)
              -- An old backup of a Subscription that was deleted and settled says nothing about who owns the name now.
              AND (s.deleted_at IS NULL OR s.deleted_at > candidate.restored_at)
              -- A status tells which namespace was backed up. The label does not, so it stands for the name's last holder.
              AND CASE WHEN EXISTS (SELECT FROM named WHERE has_status)
                       THEN EXISTS (SELECT FROM named WHERE has_status AND namespace_uid IS NOT DISTINCT FROM s.namespace_uid)
                       ELSE candidate.labelled AND s.first_id = (SELECT max(first_id) FROM named) END
            ORDER BY s.first_id DESC
            LIMIT 1) AS found
     WHERE candidate.uid NOT IN (SELECT uid FROM annotated WHERE original_uid IS NOT NULL)
       -- Once a record is linked across accounts, a backup of it may be the new owner's.
       AND (SELECT count(DISTINCT coalesce(joined.account_uid, bound.namespace_uid)) < 2
              FROM subscription_namespaces AS bound
              LEFT JOIN joined USING (namespace_uid)
             WHERE bound.cluster_id = @cluster_id
               AND bound.subscription_uid = ANY (found.original_uid || ARRAY(
                       SELECT uid FROM subscription_restores WHERE cluster_id = @cluster_id AND original_uid = found.original_uid)))
), evidence AS (
    SELECT uid, original_uid, 'annotation' AS kind FROM annotated WHERE original_uid IS NOT NULL
     UNION ALL
    SELECT uid, original_uid, kind FROM inferred
), added AS (
    INSERT INTO restore_evidence (cluster_id, uid, original_uid, kind)
    SELECT DISTINCT ON (uid, original_uid) @cluster_id, uid, original_uid, kind
      FROM evidence AS e
     WHERE NOT EXISTS (SELECT FROM restore_evidence WHERE cluster_id = @cluster_id AND uid = e.uid AND original_uid = e.original_uid)
     ORDER BY uid, original_uid
        ON CONFLICT DO NOTHING
)
SELECT uid::text FROM annotated WHERE original_uid IS NULL;
