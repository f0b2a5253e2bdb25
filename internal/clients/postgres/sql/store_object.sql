-- version_table stands for the table of the kind.
WITH newest AS (
    SELECT id, generation, created_at, valid_from, deleted_at, spec
      FROM version_table
     WHERE cluster_id = @cluster_id AND uid = @uid::text::uuid
     ORDER BY id DESC
     LIMIT 1
), written AS (
    INSERT INTO version_table (cluster_id, uid, name, generation, spec, created_at, deleted_at, valid_from)
    SELECT @cluster_id, @uid::text::uuid, @name, @generation::bigint, @spec::jsonb, coalesce(newest.created_at, @created_at), newest.deleted_at,
           greatest(@valid_from, newest.valid_from + interval '1 microsecond')
      FROM (SELECT) AS given
      LEFT JOIN newest ON true
     WHERE newest.id IS NULL
        OR newest.spec <> @spec::jsonb AND (NOT @only_newer OR newest.generation < @generation::bigint)
    RETURNING id
)
SELECT coalesce((SELECT id FROM written), (SELECT id FROM newest));
