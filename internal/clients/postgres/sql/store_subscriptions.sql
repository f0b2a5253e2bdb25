-- Adds a version only if the content hash, the labels or the quantities differ from those of the latest one.
WITH given AS (
    SELECT uid, namespace, name, generation, content_hash, spec, labels, annotations, offering_namespace, offering_name,
           offering_uid, parent_namespace, parent_name, parent_uid, compatibility_root, activated_at, deactivated_at,
           namespace_labels, namespace_uid, object_uid
      FROM jsonb_to_recordset(@objects::jsonb) AS object (
           uid uuid, namespace text, name text, generation bigint, content_hash text, spec jsonb, labels jsonb,
           annotations jsonb, offering_namespace text, offering_name text, offering_uid uuid, parent_namespace text,
           parent_name text, parent_uid uuid, compatibility_root text, activated_at timestamptz,
           deactivated_at timestamptz, namespace_labels jsonb, namespace_uid uuid, object_uid uuid)
), newest AS (
    -- One index lookup per uid. A join plan cached while the table was small would keep scanning it as it grows.
    SELECT last.*
      FROM (SELECT DISTINCT uid FROM given) AS requested
     CROSS JOIN LATERAL (SELECT s.uid, s.id, s.content_hash, s.valid_from, s.deleted_at,
                                s.activated_at, s.deactivated_at, s.labels
                           FROM subscriptions AS s
                          WHERE s.cluster_id = @cluster_id
                            AND s.uid = requested.uid
                          ORDER BY s.id DESC
                          LIMIT 1) AS last
), bound AS (
    INSERT INTO subscription_namespaces (cluster_id, subscription_uid, namespace_uid)
    SELECT @cluster_id, subject.uid, given.namespace_uid
      FROM given
      LEFT JOIN newest USING (uid)
      -- Restoring a deleted Subscription does not show that its charges belong to this namespace.
     CROSS JOIN LATERAL (SELECT given.object_uid UNION SELECT given.uid WHERE newest.deleted_at IS NULL) AS subject (uid)
     WHERE given.namespace_uid IS NOT NULL AND subject.uid IS NOT NULL
     ORDER BY subject.uid -- The lock order of backfill_namespaces.sql.
        ON CONFLICT DO NOTHING
), written AS (
    INSERT INTO subscriptions (cluster_id, uid, namespace, name, generation, content_hash, spec, labels, annotations,
                               offering_namespace, offering_name, offering_uid, parent_namespace, parent_name, parent_uid,
                               compatibility_root, activated_at, deactivated_at, namespace_labels, deleted_at, valid_from)
    SELECT @cluster_id, given.uid, given.namespace, given.name, given.generation, given.content_hash, edit.spec,
           given.labels, given.annotations, given.offering_namespace, given.offering_name, given.offering_uid,
           given.parent_namespace, given.parent_name, given.parent_uid, given.compatibility_root,
           coalesce(newest.activated_at, given.activated_at), -- Recorded times take precedence.
           coalesce(newest.deactivated_at, given.deactivated_at),
           given.namespace_labels,
           newest.deleted_at, -- Deletion is permanent.
           greatest(@valid_from, edit.not_before, newest.valid_from + interval '1 microsecond') -- Strictly increasing.
      FROM given
      LEFT JOIN newest USING (uid)
     CROSS JOIN LATERAL (SELECT edit.* FROM (SELECT given.uid, given.spec) AS subject, LATERAL ({{quantities_edit}}) AS edit) AS edit
     WHERE newest.uid IS NULL
        OR (NOT @only_missing AND (newest.content_hash <> given.content_hash OR edit.edited
                                   OR coalesce(newest.labels, '{}') <> coalesce(given.labels, '{}')))
     ORDER BY given.uid
    RETURNING uid, id, content_hash, activated_at, deactivated_at
)
SELECT uid::text AS uid, id, content_hash, activated_at, deactivated_at, true AS new
  FROM written
 UNION ALL
SELECT uid::text, id, content_hash, activated_at, deactivated_at, false
  FROM newest
 WHERE NOT EXISTS (SELECT FROM written WHERE written.uid = newest.uid)
 ORDER BY uid;
