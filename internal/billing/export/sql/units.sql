SELECT DISTINCT name, spec ->> 'unit' AS unit, created_at
  FROM custom_meters
 WHERE cluster_id = $1
 ORDER BY created_at, unit
