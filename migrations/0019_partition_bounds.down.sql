DROP FUNCTION finops_may_drop(NAME, NAME, REGCLASS, TIMESTAMPTZ, TEXT);
DROP FUNCTION finops_partitions(NAME, NAME);

CREATE FUNCTION finops_is_partition(home NAME, parent NAME, child NAME) RETURNS BOOLEAN
    LANGUAGE sql STABLE
    SET search_path = pg_catalog, pg_temp
AS $$
    SELECT EXISTS (
        SELECT FROM pg_inherits
         WHERE inhparent = to_regclass(format('%I.%I', home, parent))
           AND inhrelid = to_regclass(format('%I.%I', home, child))
           AND NOT inhdetachpending)
$$;

CREATE FUNCTION finops_may_drop(home NAME, parent NAME, child NAME, month TIMESTAMPTZ, cluster TEXT) RETURNS BOOLEAN
    LANGUAGE plpgsql
    SET search_path = pg_catalog, pg_temp
AS $$
DECLARE
    needed BOOLEAN;
BEGIN
    EXECUTE format('SELECT EXISTS (SELECT FROM %1$I.%2$I WHERE cluster_id < $1)'
        ' OR EXISTS (SELECT FROM %1$I.%2$I WHERE cluster_id > $1)'
        ' OR EXISTS (SELECT FROM %1$I.%2$I WHERE NOT %3$I)',
        home, child, CASE parent WHEN 'provider_allocations' THEN 'is_finalized' ELSE 'finalized' END)
        INTO needed USING cluster;
    IF NOT needed AND parent = 'provider_allocations' THEN
        EXECUTE format('SELECT EXISTS (SELECT FROM %I.subscription_charges'
            ' WHERE cluster_id = $1 AND window_start < $2 AND NOT finalized)', home)
            INTO needed USING cluster, month + interval '1 month';
    END IF;
    RETURN NOT needed;
END
$$;

REVOKE ALL ON FUNCTION finops_may_drop(NAME, NAME, NAME, TIMESTAMPTZ, TEXT) FROM PUBLIC;

CREATE OR REPLACE FUNCTION finops_ensure_months(first_instant TIMESTAMPTZ, last_instant TIMESTAMPTZ) RETURNS INTEGER
    LANGUAGE plpgsql
    SECURITY DEFINER
    SET timezone = 'UTC'
    SET lock_timeout = '20s'
AS $$
DECLARE
    home    CONSTANT NAME := current_schema();
    longest CONSTANT INTEGER := 1200; -- A hundred years: more is a slip of the pen.
    locked  BOOLEAN := false;
    made    INTEGER := 0;
    parent  NAME;
    month   TIMESTAMPTZ;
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

    FOREACH parent IN ARRAY ARRAY['provider_allocations', 'subscription_charges']
    LOOP
        FOR month IN
            SELECT generate_series(date_trunc('month', first_instant), date_trunc('month', last_instant), interval '1 month')
        LOOP
            child := parent || to_char(month, '_YYYY_MM');
            CONTINUE WHEN finops_is_partition(home, parent, child);

            IF NOT locked THEN
                PERFORM pg_advisory_xact_lock(hashtext('finops_ensure_months'), hashtext(home));
                locked := true;
                CONTINUE WHEN finops_is_partition(home, parent, child);
            END IF;

            IF to_regclass(format('%I.%I', home, child)) IS NOT NULL THEN
                RAISE EXCEPTION 'table %.% exists but is no partition of %', home, child, parent
                    USING ERRCODE = 'duplicate_table',
                          HINT = 'A month that was detached has to be attached again, or moved to another schema.';
            END IF;

            -- The hour in progress is written and later replaced, which leaves a dead row for every living one. Cleaning
            -- up more often than every fifth of a month keeps the month at the size of what it holds.
            EXECUTE format('CREATE TABLE %I.%I (LIKE %I.%I INCLUDING ALL EXCLUDING INDEXES)'
                ' WITH (autovacuum_vacuum_scale_factor = 0.05)', home, child, home, parent);
            EXECUTE format('ALTER TABLE %I.%I ATTACH PARTITION %I.%I FOR VALUES FROM (%L) TO (%L)',
                home, parent, home, child, month, month + interval '1 month');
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

CREATE OR REPLACE FUNCTION finops_drop_months(parent NAME, cluster TEXT, at TIMESTAMPTZ, days INTEGER) RETURNS SETOF NAME
    LANGUAGE plpgsql
    SECURITY DEFINER
    SET timezone = 'UTC'
    SET lock_timeout = '20s'
AS $$
DECLARE
    home  CONSTANT NAME := current_schema();
    least CONSTANT INTEGER := 31; -- What is summed up for the current month is never dropped.
    month TIMESTAMPTZ;
    child NAME;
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

    FOR month, child IN
        SELECT to_timestamp(right(c.relname, 7), 'YYYY_MM'), c.relname
          FROM pg_inherits AS i
          JOIN pg_class AS c ON c.oid = i.inhrelid
         WHERE i.inhparent = to_regclass(format('%I.%I', home, parent))
           AND c.relname ~ ('^' || parent || '_[0-9]{4}_[0-9]{2}$')
           AND to_timestamp(right(c.relname, 7), 'YYYY_MM') + interval '1 month' <= at - make_interval(days => days)
         ORDER BY 1
    LOOP
        CONTINUE WHEN NOT finops_may_drop(home, parent, child, month, cluster);
        EXECUTE format('LOCK TABLE ONLY %I.%I IN ACCESS EXCLUSIVE MODE', home, parent);
        CONTINUE WHEN NOT finops_may_drop(home, parent, child, month, cluster); -- It may have been written to.
        EXECUTE format('DROP TABLE %I.%I', home, child);
        RETURN NEXT child;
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
