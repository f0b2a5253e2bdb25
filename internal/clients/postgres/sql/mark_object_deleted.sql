UPDATE version_table
   SET deleted_at = @deleted_at
 WHERE cluster_id = @cluster_id
   AND deleted_at IS NULL
   AND id = (SELECT max(id) FROM version_table WHERE cluster_id = @cluster_id AND uid = @uid::text::uuid);
