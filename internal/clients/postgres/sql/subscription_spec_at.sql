-- A restored object is mirrored under its original uid. Its generation starts again, so all rows from before the
-- restore qualify.
WITH restored AS (
    SELECT original_uid, restored_at
      FROM subscription_restores
     WHERE cluster_id = @cluster_id
       AND uid = @uid::text::uuid
)
SELECT spec
  FROM subscriptions
 WHERE cluster_id = @cluster_id
   AND uid = coalesce((SELECT original_uid FROM restored), @uid::text::uuid)
   AND (generation <= @generation OR valid_from < (SELECT restored_at FROM restored))
 ORDER BY id DESC
 LIMIT 1;
