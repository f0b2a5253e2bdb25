-- All rows of an id have one reason.
SELECT id, reason, coalesce(reverses, '') AS reverses
  FROM adjustments
 WHERE cluster_id = @cluster_id AND id = ANY (@ids) AND item = 1
