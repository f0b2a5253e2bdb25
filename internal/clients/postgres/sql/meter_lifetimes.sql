SELECT name AS meter, min(created_at) AS created_at, (array_agg(deleted_at ORDER BY id DESC))[1] AS deleted_at
  FROM custom_meters
 WHERE cluster_id = @cluster_id
 GROUP BY name;
