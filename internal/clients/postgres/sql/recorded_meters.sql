SELECT DISTINCT ON (name) name AS meter, id AS version_id, date_trunc('hour', min(created_at) OVER (PARTITION BY name), 'UTC') AS first,
       NOT spec ? 'prometheus' AS declared, deleted_at
  FROM custom_meters
 WHERE cluster_id = @cluster_id
 ORDER BY name, deleted_at IS NULL DESC, id DESC;
