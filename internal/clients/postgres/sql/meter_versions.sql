SELECT id, created_at, name, coalesce(spec ->> 'displayName', '') AS title, coalesce(spec ->> 'unit', '') AS unit,
       coalesce(spec -> 'prometheus' ->> 'type', 'Declared') AS kind
  FROM custom_meters
 WHERE cluster_id = @cluster_id
 ORDER BY created_at, id;
