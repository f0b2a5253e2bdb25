-- The versions of the object @uid, or of all objects, oldest first. version_table stands for the table of the kind.
SELECT id, v.uid::text AS uid, name, generation, created_at, valid_from, deleted_at, spec
  FROM version_table AS v
 WHERE cluster_id = @cluster_id AND (@uid::text = '' OR v.uid = nullif(@uid::text, '')::uuid)
 ORDER BY id;
