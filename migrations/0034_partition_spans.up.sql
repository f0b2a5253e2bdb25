-- The hours that the partitions cover. Reports read it to detect dropped months. It is a view because postgres_fdw
-- cannot call a remote function.
CREATE VIEW partition_spans AS
SELECT parent.relname::text AS parent, part.span
  FROM pg_class AS parent
  JOIN pg_namespace AS home ON home.oid = parent.relnamespace
 CROSS JOIN finops_partitions(home.nspname, parent.relname) AS part
 WHERE parent.oid IN ('subscription_charges'::regclass, 'provider_allocations'::regclass);
