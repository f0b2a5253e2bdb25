-- Only its owner can refresh a materialized view. This function does it for any role that may write the view's source
-- table, so existing collector roles need no new grant.
CREATE FUNCTION finops_refresh_summary() RETURNS void
    LANGUAGE plpgsql
    SECURITY DEFINER
AS $$
BEGIN
    -- current_user is the function's owner here.
    IF NOT has_table_privilege(coalesce(nullif(current_setting('role'), 'none'), session_user), 'allocation_days', 'INSERT') THEN
        RAISE EXCEPTION 'permission denied to refresh the summary: it requires INSERT on allocation_days'
            USING ERRCODE = 'insufficient_privilege';
    END IF;
    REFRESH MATERIALIZED VIEW CONCURRENTLY mv_provider_allocations_summary;
END
$$;

GRANT EXECUTE ON FUNCTION finops_refresh_summary() TO PUBLIC;

DO $$
BEGIN
    EXECUTE format('ALTER FUNCTION finops_refresh_summary() SET search_path = %I, pg_temp', current_schema());
END
$$;
