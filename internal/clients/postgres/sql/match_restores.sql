-- For each candidate, the newest version of the record that it continues. restored_at is NULL until the match is stored.
-- A record of another account is returned too, with its ownership, but is not continued unless it is linked already.
WITH joined AS MATERIALIZED (
{{namespace_accounts}}
)
SELECT DISTINCT ON (candidate.uid)
       record.id,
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
       link.completed_at IS NOT NULL           AS restore_completed,
       false                                   AS restore_lacks_evidence,
       record.ownership
  FROM jsonb_to_recordset(@candidates::jsonb) AS candidate (
       uid uuid, namespace text, name text, offering_namespace text, offering_name text, parent_namespace text,
       parent_name text, activated_at timestamptz, deactivated_at timestamptz, namespace_uid uuid, namespace_created_at timestamptz)
  LEFT JOIN subscription_restores AS link ON link.cluster_id = @cluster_id AND link.uid = candidate.uid
  -- Collectors cannot read namespaces, and rely on the uid that the controller has recorded.
  LEFT JOIN subscription_namespaces AS seen ON seen.cluster_id = @cluster_id AND seen.subscription_uid = candidate.uid
 CROSS JOIN LATERAL (SELECT coalesce(candidate.namespace_uid, seen.namespace_uid)) AS own (namespace_uid)
 CROSS JOIN LATERAL (
       WITH named AS (
           SELECT uid, min(id) AS first_id, max(id) AS id, min(valid_from) AS first_recorded
             FROM subscriptions
            WHERE cluster_id = @cluster_id AND namespace = candidate.namespace AND name = candidate.name
              AND activated_at IS NOT NULL
            GROUP BY uid
       ), claimed AS (
           -- The namespace of the candidate, and those that it has evidence of coming from.
           SELECT NULL::uuid AS uid, own.namespace_uid
            UNION ALL
           SELECT e.original_uid, source.namespace_uid
             FROM restore_evidence AS e
             LEFT JOIN subscription_namespaces AS source ON source.cluster_id = @cluster_id AND source.subscription_uid = e.original_uid
            WHERE e.cluster_id = @cluster_id AND e.uid = candidate.uid
       )
       SELECT s.*,
              CASE
              WHEN s.uid IN (SELECT uid FROM claimed) OR bound.namespace_uid IN (SELECT namespace_uid FROM claimed) THEN 'Same'
              -- A record that has ended is matched only by its activation time, so that it is not billed again.
              WHEN s.deactivated_at IS NOT NULL OR s.deleted_at IS NOT NULL THEN 'Same'
              -- The status of a record that is linked across accounts is no evidence, but its hours must not be billed again.
              WHEN link.uid IS NULL AND candidate.activated_at = ANY (s.activated_at || ARRAY(
                       SELECT activated_at FROM subscription_restores WHERE cluster_id = @cluster_id AND original_uid = s.uid)) THEN 'Same'
              WHEN bound.namespace_uid IS NULL THEN
                   CASE
                   WHEN named.first_recorded >= candidate.namespace_created_at THEN 'Same'
                   WHEN own.namespace_uid IS NOT NULL THEN 'Other'
                   -- Waiting for the controller helps only if it records namespaces.
                   WHEN EXISTS (SELECT FROM subscription_namespaces WHERE cluster_id = @cluster_id) THEN 'Unknown'
                   ELSE 'Same'
                   END
              WHEN (SELECT account_uid FROM joined WHERE namespace_uid = bound.namespace_uid)
                   IN (SELECT account_uid FROM claimed JOIN joined USING (namespace_uid)) THEN 'Same'
              WHEN own.namespace_uid IS NULL THEN 'Unknown'
              ELSE 'Other'
              END AS ownership,
              named.first_id
         FROM named
         JOIN subscriptions AS s ON s.cluster_id = @cluster_id AND s.id = named.id
         LEFT JOIN subscription_namespaces AS bound ON bound.cluster_id = @cluster_id AND bound.subscription_uid = s.uid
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
              END) AS record
 ORDER BY candidate.uid, record.ownership = 'Same' DESC, record.first_id DESC;
