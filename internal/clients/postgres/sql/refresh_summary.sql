-- The owner of the view refreshes it directly. The function would fail if an administrator has transferred the view to
-- the collector's role, as earlier releases required.
DO $$
BEGIN
    IF pg_has_role((SELECT relowner FROM pg_class WHERE oid = 'mv_provider_allocations_summary'::regclass), 'USAGE') THEN
        REFRESH MATERIALIZED VIEW CONCURRENTLY mv_provider_allocations_summary;
    ELSE
        PERFORM finops_refresh_summary();
    END IF;
END
$$
