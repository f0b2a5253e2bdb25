-- The schemas that hold an installation. The empty name stands for the connection's own.
SELECT name
  FROM pg_class AS c
  JOIN pg_namespace AS n ON n.oid = c.relnamespace
 CROSS JOIN LATERAL (VALUES (n.nspname::text), (CASE WHEN n.nspname = current_schema() THEN '' END)) AS names (name)
 WHERE c.relname = 'cluster_ids'
   AND name IS NOT NULL
   AND EXISTS (SELECT FROM pg_class WHERE relnamespace = n.oid AND relname = $1)
 ORDER BY name;
