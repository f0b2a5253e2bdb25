-- Continues a WITH clause, and limits what usage_matches.sql reads to @namespaces unless that is NULL. Listing the hours
-- lets the primary key find a namespace without reading the others.
, provider_allocations AS NOT MATERIALIZED (
    SELECT *
      FROM provider_allocations
     WHERE @namespaces::text[] IS NULL OR hour = ANY (@hours::timestamptz[]) AND namespace = ANY (@namespaces::text[])
)
