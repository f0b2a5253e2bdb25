-- Versions are immutable, so the deactivation is a copy of the newest one. Its hash matches no object.
INSERT INTO subscriptions (cluster_id, uid, namespace, name, generation, content_hash, spec, labels, annotations,
                           offering_namespace, offering_name, offering_uid, parent_namespace, parent_name, parent_uid,
                           compatibility_root, activated_at, deactivated_at, namespace_labels, valid_from)
SELECT v.cluster_id, v.uid, v.namespace, v.name, v.generation, 'vanished', v.spec, v.labels, v.annotations,
       v.offering_namespace, v.offering_name, v.offering_uid, v.parent_namespace, v.parent_name, v.parent_uid,
       v.compatibility_root, v.activated_at, given.deactivated_at, v.namespace_labels,
       greatest(@now, v.valid_from + interval '1 microsecond')
  FROM unnest(@uids::text[]::uuid[], @times::timestamptz[], @restores::bigint[]) AS given (uid, deactivated_at, restores)
 CROSS JOIN LATERAL (SELECT *
                       FROM subscriptions AS s
                      WHERE s.cluster_id = @cluster_id AND s.uid = given.uid
                      ORDER BY s.id DESC
                      LIMIT 1) AS v
 WHERE v.deactivated_at IS NULL
   AND v.deleted_at IS NULL
   AND given.restores = (SELECT count(*)
                           FROM subscription_restores AS r
                          WHERE r.cluster_id = @cluster_id AND r.original_uid = given.uid)
 ORDER BY v.uid
RETURNING uid::text;
