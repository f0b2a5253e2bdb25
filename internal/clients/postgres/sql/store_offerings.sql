-- Adds a version only if the content hash differs from that of the latest one.
WITH given AS (
    SELECT uid, namespace, name, generation, content_hash, spec, resolved_pricing, labels, annotations
      FROM jsonb_to_recordset(@objects::jsonb) AS object (
           uid uuid, namespace text, name text, generation bigint, content_hash text, spec jsonb,
           resolved_pricing jsonb, labels jsonb, annotations jsonb)
), newest AS (
    -- One index lookup per uid. A join plan cached while the table was small would keep scanning it as it grows.
    SELECT last.*
      FROM (SELECT DISTINCT uid FROM given) AS requested
     CROSS JOIN LATERAL (SELECT o.uid, o.id, o.content_hash, o.valid_from, o.deleted_at
                           FROM offerings AS o
                          WHERE o.cluster_id = @cluster_id
                            AND o.uid = requested.uid
                          ORDER BY o.id DESC
                          LIMIT 1) AS last
), written AS (
    INSERT INTO offerings (cluster_id, uid, namespace, name, generation, content_hash, spec, resolved_pricing, labels,
                           annotations, deleted_at, valid_from)
    SELECT @cluster_id, given.uid, given.namespace, given.name, given.generation, given.content_hash, given.spec,
           given.resolved_pricing, given.labels, given.annotations,
           newest.deleted_at, -- Deletion is permanent.
           greatest(@valid_from, newest.valid_from + interval '1 microsecond') -- Strictly increasing.
      FROM given
      LEFT JOIN newest USING (uid)
     WHERE newest.uid IS NULL
        OR (NOT @only_missing AND newest.content_hash <> given.content_hash)
     ORDER BY given.uid
    RETURNING uid, id, content_hash
)
SELECT uid::text AS uid, id, content_hash, true AS new
  FROM written
 UNION ALL
SELECT uid::text, id, content_hash, false
  FROM newest
 WHERE NOT EXISTS (SELECT FROM written WHERE written.uid = newest.uid)
 ORDER BY uid;
