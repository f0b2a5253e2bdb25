SELECT *
  FROM (SELECT DISTINCT ON (v.uid) id, v.uid::text AS uid, name, generation, created_at, valid_from, deleted_at, spec
          FROM version_table AS v
         WHERE cluster_id = @cluster_id
         ORDER BY v.uid, id DESC) AS latest
 ORDER BY id;
