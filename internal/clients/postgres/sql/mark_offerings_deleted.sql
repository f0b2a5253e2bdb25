-- Marks the latest version as deleted. An earlier deletion time is kept.
UPDATE offerings
   SET deleted_at = @deleted_at
 WHERE cluster_id = @cluster_id
   AND deleted_at IS NULL
   AND id IN (SELECT max(newest.id)
                FROM offerings AS newest
               WHERE newest.cluster_id = @cluster_id
                 AND newest.uid = ANY (@uids::text[]::uuid[])
               GROUP BY newest.uid);
