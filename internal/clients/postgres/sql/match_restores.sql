-- For each candidate, the newest version of the record that it continues. restored_at is NULL until the match is stored.
SELECT record.id,
       record.uid::text                        AS uid,
       record.namespace,
       record.name,
       record.content_hash,
       record.offering_namespace,
       record.offering_name,
       coalesce(record.offering_uid::text, '') AS offering_uid,
       coalesce(record.parent_namespace, '')   AS parent_namespace,
       coalesce(record.parent_name, '')        AS parent_name,
       coalesce(record.parent_uid::text, '')   AS parent_uid,
       coalesce(record.compatibility_root, '') AS compatibility_root,
       record.activated_at,
       record.deactivated_at,
       record.deleted_at,
       record.labels,
       false                                   AS has_namespace_uid, -- Storing it again is harmless.
       candidate.uid::text                     AS restored_uid,
       link.restored_at,
       link.completed_at IS NOT NULL           AS restore_completed
  FROM jsonb_to_recordset(@candidates::jsonb) AS candidate (
       uid uuid, namespace text, name text, offering_namespace text, offering_name text, parent_namespace text,
       parent_name text, activated_at timestamptz, deactivated_at timestamptz)
  LEFT JOIN subscription_restores AS link ON link.cluster_id = @cluster_id AND link.uid = candidate.uid
 CROSS JOIN LATERAL (
       WITH named AS (
           SELECT uid, min(id) AS first_id, max(id) AS id
             FROM subscriptions
            WHERE cluster_id = @cluster_id AND namespace = candidate.namespace AND name = candidate.name
              AND activated_at IS NOT NULL
            GROUP BY uid
       )
       SELECT s.*
         FROM named
         JOIN subscriptions AS s ON s.cluster_id = @cluster_id AND s.id = named.id
        WHERE CASE
              WHEN link.uid IS NOT NULL THEN s.uid = link.original_uid
              -- An object that is already billed under its own uid keeps that record.
              WHEN candidate.uid IN (SELECT uid FROM named) THEN false
              WHEN (s.offering_namespace, s.offering_name, coalesce(s.parent_namespace, ''), coalesce(s.parent_name, ''))
                   <> (candidate.offering_namespace, candidate.offering_name, candidate.parent_namespace, candidate.parent_name)
                   THEN false
              -- The backup holds an earlier Subscription of this name, whose deactivation must not end this one.
              WHEN candidate.deactivated_at < s.activated_at THEN false
              -- An open record continues unless the name has been used again since.
              WHEN s.deactivated_at IS NULL AND s.deleted_at IS NULL AND named.first_id = (SELECT max(first_id) FROM named)
                   THEN true
              -- Deleting and recreating within one second gives two Subscriptions the same activation time.
              WHEN s.deactivated_at = s.activated_at AND candidate.deactivated_at IS DISTINCT FROM s.deactivated_at THEN false
              ELSE candidate.activated_at = s.activated_at
                   OR candidate.activated_at IN (SELECT earlier.activated_at
                                                   FROM subscription_restores AS earlier
                                                  WHERE earlier.cluster_id = @cluster_id AND earlier.original_uid = s.uid
                                                    AND earlier.activated_at IS DISTINCT FROM s.deactivated_at)
              END
        ORDER BY named.first_id DESC
        LIMIT 1) AS record
 ORDER BY candidate.uid;
