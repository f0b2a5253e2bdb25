DROP INDEX subscriptions_with_quantities;
DROP TRIGGER hour_has_scheduled_rates ON allocation_hours;
DROP FUNCTION finops_require_scheduled_rates();
DROP FUNCTION finops_schedule(JSONB);
ALTER TABLE current_pricebooks DROP COLUMN schedule;
DROP FUNCTION finops_refuse_older_collector, finops_has_newer_terms CASCADE;
DROP TABLE custom_unbilled;

CREATE OR REPLACE VIEW partition_spans AS
SELECT parent.relname::text AS parent, part.span
  FROM pg_class AS parent
  JOIN pg_namespace AS home ON home.oid = parent.relnamespace
 CROSS JOIN finops_partitions(home.nspname, parent.relname) AS part
 WHERE parent.oid IN ('subscription_charges'::regclass, 'provider_allocations'::regclass);

-- Creates a partition for every month, or part of a month, that none covers.
CREATE OR REPLACE FUNCTION finops_ensure_months(first_instant TIMESTAMPTZ, last_instant TIMESTAMPTZ) RETURNS INTEGER
    LANGUAGE plpgsql
    SECURITY DEFINER
    SET timezone = 'UTC'
    SET lock_timeout = '20s'
AS $$
DECLARE
    home    CONSTANT NAME := current_schema();
    longest CONSTANT INTEGER := 1200;
    made    INTEGER := 0;
    parent  NAME;
    wanted  TSTZRANGE;
    gap     TSTZRANGE;
    child   NAME;
BEGIN
    IF first_instant IS NULL OR last_instant IS NULL OR first_instant > last_instant
        OR NOT isfinite(first_instant) OR NOT isfinite(last_instant)
    THEN
        RAISE EXCEPTION 'cannot make the months from % to %: not a span of time', first_instant, last_instant
            USING ERRCODE = 'invalid_parameter_value';
    END IF;
    IF last_instant - first_instant > make_interval(months => longest) THEN
        RAISE EXCEPTION 'cannot make the months from % to %: more than % at once', first_instant, last_instant, longest
            USING ERRCODE = 'invalid_parameter_value';
    END IF;

    wanted := tstzrange(date_trunc('month', first_instant), date_trunc('month', last_instant) + interval '1 month');

    FOREACH parent IN ARRAY ARRAY['provider_allocations', 'subscription_charges']
    LOOP
        CONTINUE WHEN (SELECT range_agg(span) @> wanted FROM finops_partitions(home, parent));
        PERFORM pg_advisory_xact_lock(hashtext('finops_ensure_months'), hashtext(home));

        FOR gap IN
            SELECT unnest(multirange(tstzrange(month, month + interval '1 month'))
                          - (SELECT coalesce(range_agg(span), '{}') FROM finops_partitions(home, parent)))
              FROM generate_series(lower(wanted), last_instant, interval '1 month') AS month
        LOOP
            child := parent || to_char(lower(gap),
                CASE WHEN upper(gap) = lower(gap) + interval '1 month' THEN '_YYYY_MM' ELSE '_YYYY_MM_DD_HH24MISS' END);
            IF to_regclass(format('%I.%I', home, child)) IS NOT NULL THEN
                RAISE EXCEPTION 'table %.% exists but is no partition of %', home, child, parent
                    USING ERRCODE = 'duplicate_table',
                          HINT = 'A month that was detached has to be attached again, or moved to another schema.';
            END IF;

            -- Every provisional row is replaced once, so vacuum more often than by default.
            EXECUTE format('CREATE TABLE %I.%I (LIKE %I.%I INCLUDING ALL EXCLUDING INDEXES EXCLUDING IDENTITY)'
                ' WITH (autovacuum_vacuum_scale_factor = 0.05)', home, child, home, parent);
            EXECUTE format('ALTER TABLE %I.%I ATTACH PARTITION %I.%I FOR VALUES FROM (%L) TO (%L)',
                home, parent, home, child, lower(gap), upper(gap));
            IF parent = 'subscription_charges' THEN
                EXECUTE format('CREATE TRIGGER charges_are_not_truncated BEFORE TRUNCATE ON %I.%I'
                    ' EXECUTE FUNCTION %I.finops_refuse_change(%L)', home, child, home, 'a finalized charge is history');
                EXECUTE format('ALTER TABLE %I.%I ENABLE ALWAYS TRIGGER charges_are_not_truncated', home, child);
            END IF;
            made := made + 1;
        END LOOP;
    END LOOP;

    RETURN made;
END
$$;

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

REVOKE ALL ON FUNCTION finops_may_drop(NAME, NAME, REGCLASS, TIMESTAMPTZ, TEXT) FROM PUBLIC;

-- Drops the partitions whose upper bound is old enough. Partitions that another role owns are left to that role.
CREATE OR REPLACE FUNCTION finops_drop_months(parent NAME, cluster TEXT, at TIMESTAMPTZ, days INTEGER) RETURNS SETOF NAME
    LANGUAGE plpgsql
    SECURITY DEFINER
    SET timezone = 'UTC'
    SET lock_timeout = '20s'
AS $$
DECLARE
    home  CONSTANT NAME := current_schema();
    least CONSTANT INTEGER := 31; -- Never drop the current month.
    old   RECORD;
BEGIN
    IF parent IS NULL OR parent NOT IN ('provider_allocations', 'subscription_charges') THEN
        RAISE EXCEPTION 'cannot drop months of table %: it is not kept by months', parent
            USING ERRCODE = 'invalid_parameter_value';
    END IF;
    IF cluster IS NULL OR at IS NULL OR days IS NULL OR days < least THEN
        RAISE EXCEPTION 'cannot drop months of table %: % days are fewer than %', parent, days, least
            USING ERRCODE = 'invalid_parameter_value';
    END IF;
    PERFORM pg_advisory_xact_lock(hashtext('finops_ensure_months'), hashtext(home));

    FOR old IN
        SELECT p.child, c.relname, upper(p.span) AS ends
          FROM finops_partitions(home, parent) AS p
          JOIN pg_class AS c ON c.oid = p.child
         WHERE upper(p.span) <= at - make_interval(days => days)
           AND c.relkind IN ('r', 'p')
           AND pg_has_role(c.relowner, 'USAGE')
           AND has_schema_privilege(c.relnamespace, 'USAGE')
         ORDER BY p.span
    LOOP
        CONTINUE WHEN NOT finops_may_drop(home, parent, old.child, old.ends, cluster);
        EXECUTE format('LOCK TABLE ONLY %I.%I IN ACCESS EXCLUSIVE MODE', home, parent);
        CONTINUE WHEN NOT finops_may_drop(home, parent, old.child, old.ends, cluster); -- It may have been written to.
        EXECUTE format('DROP TABLE %s', old.child);
        RETURN NEXT old.relname;
    END LOOP;
END
$$;

-- Replacing a function keeps its grants but resets its search path.
DO $$
BEGIN
    EXECUTE format('ALTER FUNCTION finops_ensure_months(TIMESTAMPTZ, TIMESTAMPTZ) SET search_path = %I, pg_temp',
        current_schema());
    EXECUTE format('ALTER FUNCTION finops_drop_months(NAME, TEXT, TIMESTAMPTZ, INTEGER) SET search_path = %I, pg_temp',
        current_schema());
END
$$;

-- This fails if a custom meter was charged: earlier releases cannot read its rows.
ALTER TABLE adjustments
    DROP CONSTRAINT meter_is_known,
    ADD CONSTRAINT meter_is_known CHECK (meter IN ('subscription', 'cpuHour', 'gpuHour', 'ramGbHour', 'pvGbHour', 'networkGb'));
ALTER TABLE subscription_charges
    DROP COLUMN exact_unit_price_micros,
    DROP CONSTRAINT source_is_known,
    ADD CONSTRAINT source_is_known CHECK (
        charge_source IN ('subscription', 'cpuHour', 'gpuHour', 'ramGbHour', 'pvGbHour', 'networkGb'));
ALTER TABLE allocation_hours DROP COLUMN no_cpu_rows, DROP COLUMN no_memory_rows;
ALTER TABLE pricebooks DROP COLUMN custom_rates;
DROP TABLE custom_usage, custom_meter_hours, custom_meters;
DROP FUNCTION finops_keep_settled_usage();
