CREATE OR REPLACE FUNCTION finops_may_drop(home NAME, parent NAME, child REGCLASS, ends TIMESTAMPTZ, cluster TEXT)
    RETURNS BOOLEAN
    LANGUAGE plpgsql
    SET search_path = pg_catalog, pg_temp
AS $$
DECLARE
    needed BOOLEAN;
BEGIN
    EXECUTE format('SELECT EXISTS (SELECT FROM %1$s WHERE cluster_id < $1)'
        ' OR EXISTS (SELECT FROM %1$s WHERE cluster_id > $1)'
        ' OR EXISTS (SELECT FROM %1$s WHERE NOT %2$I)',
        child, CASE parent WHEN 'provider_allocations' THEN 'is_finalized' ELSE 'finalized' END)
        INTO needed USING cluster;
    IF NOT needed AND parent = 'provider_allocations' THEN
        EXECUTE format('SELECT EXISTS (SELECT FROM %I.subscription_charges'
            ' WHERE cluster_id = $1 AND window_start < $2 AND NOT finalized)', home)
            INTO needed USING cluster, ends;
    END IF;
    RETURN NOT needed;
END
$$;
