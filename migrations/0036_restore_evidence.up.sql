-- One row per Subscription object that is known to come from a backup of original_uid. The namespaces of the two are one
-- account. An object in subscription_restores may have no row: within one namespace, a restore needs no evidence.
CREATE TABLE restore_evidence (
    id            BIGINT GENERATED ALWAYS AS IDENTITY, -- An account is named after the original of its first row.
    uid           UUID NOT NULL,
    original_uid  UUID NOT NULL,
    cluster_id    TEXT COLLATE "C" NOT NULL,
    kind          TEXT COLLATE "C" NOT NULL,

    CONSTRAINT restore_evidence_pkey PRIMARY KEY (cluster_id, uid, original_uid),
    CONSTRAINT cluster_is_named CHECK (cluster_id <> ''),
    CONSTRAINT evidence_is_known CHECK (kind IN ('status', 'label', 'annotation'))
);

-- Earlier releases matched by name alone. Their links count only if the object had the record's activation time when it was
-- linked, or Velero's label in its last version.
INSERT INTO restore_evidence (cluster_id, uid, original_uid, kind)
SELECT link.cluster_id, link.uid, link.original_uid, CASE WHEN link.activated_at = last.activated_at THEN 'status' ELSE 'label' END
  FROM (SELECT *, lead(restored_at, 1, 'infinity') OVER (PARTITION BY cluster_id, original_uid ORDER BY id) AS replaced_at
          FROM subscription_restores) AS link
 CROSS JOIN LATERAL (SELECT activated_at, deleted_at, labels
                       FROM subscriptions
                      WHERE cluster_id = link.cluster_id AND uid = link.original_uid AND valid_from < link.replaced_at
                      ORDER BY id DESC
                      LIMIT 1) AS last
 WHERE (last.deleted_at IS NULL OR last.deleted_at > link.restored_at)
   AND (link.activated_at = last.activated_at OR last.labels ->> 'velero.io/restore-name' <> '')
 ORDER BY link.id;

-- After a link across namespaces without evidence, a backup of the record may be a new owner's.
DELETE FROM restore_evidence AS e
 USING subscription_restores AS link
  JOIN subscription_restores AS earlier
    ON earlier.cluster_id = link.cluster_id AND earlier.original_uid = link.original_uid AND earlier.id < link.id
  JOIN subscription_namespaces AS source ON source.cluster_id = link.cluster_id AND source.subscription_uid = link.original_uid
  JOIN subscription_namespaces AS target ON target.cluster_id = link.cluster_id AND target.subscription_uid = earlier.uid
 WHERE (e.cluster_id, e.uid) = (link.cluster_id, link.uid)
   AND source.namespace_uid <> target.namespace_uid
   AND NOT EXISTS (SELECT FROM restore_evidence AS proof WHERE proof.cluster_id = e.cluster_id AND proof.uid = earlier.uid);
