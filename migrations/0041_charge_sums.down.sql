DROP TRIGGER inserted_charges_are_summed ON subscription_charges;
DROP TRIGGER updated_charges_are_summed ON subscription_charges;
DROP TRIGGER deleted_charges_are_summed ON subscription_charges;
DROP FUNCTION finops_track_charge_sums();
DROP VIEW charge_sums;
DROP FUNCTION finops_sum_charges(TEXT, TIMESTAMPTZ, UUID, UUID);
DROP TABLE pending_charge_sums, stored_charge_sums;

CREATE OR REPLACE FUNCTION finops_may_drop(home NAME, parent NAME, child REGCLASS, ends TIMESTAMPTZ, cluster TEXT) RETURNS BOOLEAN
    LANGUAGE plpgsql
    SET search_path = pg_catalog, pg_temp
AS $$
DECLARE
    needed BOOLEAN;
BEGIN
    EXECUTE format('SELECT EXISTS (SELECT FROM %1$s WHERE cluster_id < $1)'
        ' OR EXISTS (SELECT FROM %1$s WHERE cluster_id > $1)'
        ' OR EXISTS (SELECT FROM %1$s WHERE NOT %2$s)',
        child, CASE parent WHEN 'provider_allocations' THEN 'is_finalized' WHEN 'custom_usage' THEN 'true' ELSE 'finalized' END)
        INTO needed USING cluster;
    IF NOT needed AND parent <> 'subscription_charges' THEN
        EXECUTE format('SELECT EXISTS (SELECT FROM %I.subscription_charges'
            ' WHERE cluster_id = $1 AND window_start < $2 AND NOT finalized)', home)
            INTO needed USING cluster, ends;
    END IF;
    IF NOT needed AND parent = 'custom_usage' THEN
        -- No collector settles the last hours of a deleted meter, or those of a declared one.
        EXECUTE format('SELECT EXISTS (SELECT FROM %1$I.custom_meter_hours AS h'
            ' JOIN (SELECT DISTINCT ON (name) name, spec, deleted_at FROM %1$I.custom_meters WHERE cluster_id = $1'
            ' ORDER BY name, id DESC) AS m ON m.name = h.meter AND m.deleted_at IS NULL AND m.spec ? ''prometheus'''
            ' WHERE h.cluster_id = $1 AND h.hour >= $2 - interval ''1 month'' AND h.hour < $2'
            ' AND h.state IN (''open'', ''failed'') AND h.doubt IS DISTINCT FROM ''missed'')', home)
            INTO needed USING cluster, ends;
    END IF;
    IF NOT needed AND parent = 'subscription_charges' THEN
        EXECUTE format('SELECT EXISTS (SELECT FROM %1$I.billing_periods WHERE cluster_id = $1) AND EXISTS ('
            'SELECT FROM (SELECT subscription_uid, max(window_start) AS last_hour FROM %2$s GROUP BY 1) AS c'
            ' WHERE NOT EXISTS (SELECT FROM %1$I.billing_cutoffs AS b'
            ' WHERE b.cluster_id = $1 AND b.subscription_uid = c.subscription_uid AND b.last_hour >= c.last_hour))',
            home, child)
            INTO needed USING cluster;
    END IF;
    RETURN NOT needed;
END
$$;
