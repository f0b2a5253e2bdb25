-- The state of the schema that new tables would be created in and, unless that schema was configured, the other schemas
-- that hold an installation.
SELECT coalesce(home.name, '')                              AS home,
       home.name IS NOT NULL AND @schema IN ('', home.name) AS has_schema,
       EXISTS (SELECT FROM pg_class WHERE relnamespace = home.oid AND relname = @version_table) AS has_versions,
       coalesce((SELECT relname::text
                   FROM pg_class
                  WHERE relnamespace = home.oid AND relname = ANY (@tables::text[])
                  ORDER BY relname
                  LIMIT 1), '')                             AS taken,
       ARRAY(SELECT n.nspname::text
               FROM pg_class AS c
               JOIN pg_namespace AS n ON n.oid = c.relnamespace
              WHERE @schema = '' AND c.relname = @version_table AND c.relkind = 'r' AND n.oid <> home.oid
              ORDER BY 1)                                   AS elsewhere
  FROM (SELECT current_schema()::text AS name, to_regnamespace(quote_ident(current_schema())) AS oid) AS home;
