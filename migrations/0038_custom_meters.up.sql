-- One row per version of every CustomMeter.
CREATE TABLE custom_meters (
    id            BIGINT GENERATED ALWAYS AS IDENTITY,
    generation    BIGINT NOT NULL,
    created_at    TIMESTAMPTZ NOT NULL, -- Of the object.
    valid_from    TIMESTAMPTZ NOT NULL,
    deleted_at    TIMESTAMPTZ, -- On the newest row of an object that is gone.
    uid           UUID NOT NULL,
    cluster_id    TEXT COLLATE "C" NOT NULL,
    name          TEXT COLLATE "C" NOT NULL,
    spec          JSONB NOT NULL,

    CONSTRAINT custom_meters_pkey PRIMARY KEY (cluster_id, id),
    CONSTRAINT spec_is_object CHECK (jsonb_typeof(spec) = 'object')
);

CREATE INDEX custom_meters_by_uid ON custom_meters (cluster_id, uid, id);

CREATE TRIGGER version_is_history BEFORE UPDATE ON custom_meters
    FOR EACH ROW WHEN (
        (OLD.id, OLD.generation, OLD.created_at, OLD.valid_from, OLD.uid, OLD.cluster_id, OLD.name, OLD.spec)
        IS DISTINCT FROM
        (NEW.id, NEW.generation, NEW.created_at, NEW.valid_from, NEW.uid, NEW.cluster_id, NEW.name, NEW.spec))
    EXECUTE FUNCTION finops_refuse_change('a version is history; only deleted_at may be set');
ALTER TABLE custom_meters ENABLE ALWAYS TRIGGER version_is_history;

-- The ledger of custom meters: one row per meter and hour that a run has requested. It fixes the rates of the hour.
CREATE TABLE custom_meter_hours (
    hour              TIMESTAMPTZ NOT NULL,
    updated_at        TIMESTAMPTZ NOT NULL,
    meter_version_id  BIGINT NOT NULL,
    pricebook_id      BIGINT,
    row_count         BIGINT NOT NULL DEFAULT 0,
    sample_count      BIGINT NOT NULL DEFAULT 0,
    final_samples     BIGINT, -- Prometheus's count of a counter's samples, which grows if some arrive late.
    attempts          INTEGER NOT NULL DEFAULT 0,
    cluster_id        TEXT COLLATE "C" NOT NULL,
    meter             TEXT COLLATE "C" NOT NULL,
    state             TEXT COLLATE "C" NOT NULL,
    doubt             TEXT COLLATE "C",
    sum_per_unit      NUMERIC NOT NULL DEFAULT 1, -- How much of custom_usage.total makes one unit.
    uncounted         NUMERIC NOT NULL DEFAULT 0, -- The most that counters may have counted beyond the totals.
    digest            BYTEA, -- Of the rows.
    last_error        TEXT,

    CONSTRAINT custom_meter_hours_pkey PRIMARY KEY (cluster_id, meter, hour),
    CONSTRAINT hour_names_its_meter FOREIGN KEY (cluster_id, meter_version_id) REFERENCES custom_meters (cluster_id, id),
    CONSTRAINT hour_names_its_book FOREIGN KEY (cluster_id, pricebook_id) REFERENCES pricebooks (cluster_id, id),
    CONSTRAINT hour_is_whole CHECK (date_trunc('hour', hour AT TIME ZONE 'UTC') = hour AT TIME ZONE 'UTC'),
    CONSTRAINT state_is_known CHECK (state IN ('open', 'final', 'empty', 'failed')),
    CONSTRAINT unit_is_positive CHECK (sum_per_unit > 0 AND sum_per_unit < 'Infinity')
);

-- What one workload used of one meter and class in one hour. An hour's rows are replaced together until the ledger says
-- that it is final.
CREATE TABLE custom_usage (
    hour             TIMESTAMPTZ NOT NULL,
    cluster_id       TEXT COLLATE "C" NOT NULL,
    meter            TEXT COLLATE "C" NOT NULL,
    namespace        TEXT COLLATE "C" NOT NULL, -- Labels that a series lacks are empty.
    controller_kind  TEXT COLLATE "C" NOT NULL,
    controller       TEXT COLLATE "C" NOT NULL,
    pod              TEXT COLLATE "C" NOT NULL,
    class            TEXT COLLATE "C" NOT NULL,
    total            NUMERIC NOT NULL,
    minutes          TEXT NOT NULL, -- The 60 parts of total, as in '0*15 2.5 3*44'.
    carried          NUMERIC, -- The part of the first minute that arrived too late for the hour before.

    CONSTRAINT custom_usage_pkey PRIMARY KEY (cluster_id, meter, hour, namespace, controller_kind, controller, pod, class),
    CONSTRAINT total_is_a_quantity CHECK (total >= 0 AND total < 'Infinity')
) PARTITION BY RANGE (hour);

-- One check per statement keeps the replacement of a provisional hour cheap.
CREATE FUNCTION finops_keep_settled_usage() RETURNS trigger
    LANGUAGE plpgsql
    SET search_path = pg_catalog, pg_temp
AS $$
DECLARE
    settled BOOLEAN;
BEGIN
    EXECUTE format('SELECT EXISTS (SELECT FROM (SELECT DISTINCT cluster_id, meter, hour FROM changed) AS c'
        ' JOIN %I.custom_meter_hours AS h USING (cluster_id, meter, hour)'
        ' WHERE h.state IN (''final'', ''empty'') OR h.doubt = ''missed'')', TG_TABLE_SCHEMA) INTO settled;
    IF settled THEN
        RAISE EXCEPTION '% of % refused: the usage of a settled hour is history', TG_OP, TG_TABLE_NAME
            USING ERRCODE = 'restrict_violation', SCHEMA = TG_TABLE_SCHEMA, TABLE = TG_TABLE_NAME, CONSTRAINT = TG_NAME;
    END IF;
    RETURN NULL;
END
$$;

CREATE TRIGGER settled_usage_is_not_updated AFTER UPDATE ON custom_usage
    REFERENCING OLD TABLE AS changed EXECUTE FUNCTION finops_keep_settled_usage();
CREATE TRIGGER settled_usage_is_not_deleted AFTER DELETE ON custom_usage
    REFERENCING OLD TABLE AS changed EXECUTE FUNCTION finops_keep_settled_usage();

-- The few hours that metrics report.
CREATE INDEX custom_meter_hours_of_note ON custom_meter_hours (cluster_id, meter) WHERE state = 'failed' OR doubt IS NOT NULL;

-- The usage of custom meters that charge runs found in settled hours and did not bill.
CREATE TABLE custom_unbilled (
    hour        TIMESTAMPTZ NOT NULL,
    counted_at  TIMESTAMPTZ NOT NULL,
    cluster_id  TEXT COLLATE "C" NOT NULL,
    meter       TEXT COLLATE "C" NOT NULL,
    reason      TEXT COLLATE "C" NOT NULL,
    quantity    NUMERIC NOT NULL,

    CONSTRAINT custom_unbilled_pkey PRIMARY KEY (cluster_id, meter, hour, reason),
    CONSTRAINT unbilled_reason_is_known CHECK (reason IN ('NoSubscription', 'NoNamespace', 'NoRate', 'NoMeter'))
);

CREATE INDEX custom_unbilled_by_time ON custom_unbilled (cluster_id, counted_at);

-- Whether a charge collector that predates this migration would charge an Offering wrongly.
CREATE FUNCTION finops_has_newer_terms(spec JSONB) RETURNS BOOLEAN
    LANGUAGE sql IMMUTABLE
    RETURN spec @? '$.pricing.customMeters[*]'
        OR spec @? '$.pricing.subscriptionFee ? (@.proration == "Exact" || @.billMinPeriods == true)';

-- Such a collector is recognized by its staging table for charges. It lists the Subscriptions of a transaction in
-- staged_windows before it merges charges, advances watermarks or closes out, and releases none after a failure.
CREATE FUNCTION finops_refuse_older_collector() RETURNS TRIGGER
    LANGUAGE plpgsql
AS $$
DECLARE
    staged   CONSTANT REGCLASS := to_regclass('pg_temp.staged_charges');
    offering TEXT;
BEGIN
    IF staged IS NULL OR EXISTS (SELECT FROM pg_attribute WHERE attrelid = staged AND attname = 'exact_unit_price_micros') THEN
        RETURN NULL;
    END IF;
    SELECT o.namespace || '/' || o.name INTO offering
      FROM offerings AS o
      JOIN subscriptions AS s
        ON (s.cluster_id, s.offering_namespace, s.offering_name) = (o.cluster_id, o.namespace, o.name)
       AND coalesce(s.offering_uid, o.uid) = o.uid
     WHERE finops_has_newer_terms(o.spec) AND s.uid IN (SELECT subscription_uid FROM pg_temp.staged_windows)
     LIMIT 1;
    IF FOUND THEN
        RAISE EXCEPTION 'this collector is too old for the terms of Offering %; run the image of the current release', offering
            USING ERRCODE = 'feature_not_supported';
    END IF;
    RETURN NULL;
END
$$;

CREATE TRIGGER collector_knows_the_terms BEFORE INSERT ON subscription_charges
    FOR EACH STATEMENT EXECUTE FUNCTION finops_refuse_older_collector();
CREATE TRIGGER collector_knows_the_terms BEFORE INSERT ON subscription_watermarks
    FOR EACH STATEMENT EXECUTE FUNCTION finops_refuse_older_collector();

-- The history of declared quantities.
CREATE INDEX subscriptions_with_quantities ON subscriptions (cluster_id, uid, id) WHERE spec ? 'quantities';

-- Final allocations with memory but no CPU usage, and the reverse.
ALTER TABLE allocation_hours
    ADD COLUMN no_cpu_rows BIGINT NOT NULL DEFAULT 0,
    ADD COLUMN no_memory_rows BIGINT NOT NULL DEFAULT 0,
    ADD CONSTRAINT mismeasured_rows_not_negative CHECK (no_cpu_rows >= 0 AND no_memory_rows >= 0);

-- The custom rates in effect, as [{"meter", "class", "price", "perMonth"}].
ALTER TABLE pricebooks ADD COLUMN custom_rates JSONB;

-- The rows of a PriceBook with scheduled changes, as [{"from", "id", "currency"}]. The first has no "from".
ALTER TABLE current_pricebooks ADD COLUMN schedule JSONB;

CREATE FUNCTION finops_schedule(schedule JSONB) RETURNS TABLE (id BIGINT, currency TEXT, span TSTZRANGE)
    LANGUAGE sql STABLE ROWS 3
AS $$
    SELECT s.id, s.currency, tstzrange(s."from", lead(s."from") OVER (ORDER BY s."from" NULLS FIRST))
      FROM jsonb_to_recordset(schedule) AS s ("from" TIMESTAMPTZ, id BIGINT, currency TEXT)
$$;

-- Earlier allocation collectors ignore the schedule. All rows that a run writes for an hour have one PriceBook, and are
-- collected at the time of the ledger entry.
CREATE FUNCTION finops_require_scheduled_rates() RETURNS TRIGGER
    LANGUAGE plpgsql
AS $$
DECLARE
    book TEXT;
BEGIN
    IF TG_OP = 'UPDATE' AND OLD.state = 'final'
        OR NOT EXISTS (SELECT FROM current_pricebooks WHERE cluster_id = NEW.cluster_id AND schedule IS NOT NULL)
    THEN
        RETURN NULL;
    END IF;
    SELECT used.namespace || '/' || used.name INTO book
      FROM (SELECT pricebook_id FROM provider_allocations
             WHERE cluster_id = NEW.cluster_id AND aggregation = NEW.aggregation AND hour = NEW.hour AND collected_at = NEW.updated_at
             LIMIT 1) AS a
      JOIN pricebooks AS used ON used.cluster_id = NEW.cluster_id AND used.id = a.pricebook_id
      JOIN current_pricebooks AS c ON c.cluster_id = NEW.cluster_id AND c.uid = used.uid
      JOIN finops_schedule(c.schedule) AS s ON s.span @> NEW.hour
      JOIN pricebooks AS due ON due.cluster_id = NEW.cluster_id AND due.id = s.id
     WHERE (used.cpu_hour_micros, used.ram_gb_hour_micros, used.pv_gb_hour_micros, used.gpu_hour_micros, used.network_gib_micros)
           IS DISTINCT FROM
           (due.cpu_hour_micros, due.ram_gb_hour_micros, due.pv_gb_hour_micros, due.gpu_hour_micros, due.network_gib_micros);
    IF FOUND THEN
        RAISE EXCEPTION 'hour % is not priced with the scheduled rates of PriceBook %; unless that was edited during this run, upgrade the collector image',
            NEW.hour, book USING ERRCODE = 'object_not_in_prerequisite_state';
    END IF;
    RETURN NULL;
END
$$;

CREATE TRIGGER hour_has_scheduled_rates AFTER INSERT OR UPDATE OF state ON allocation_hours
    FOR EACH ROW WHEN (NEW.state IN ('open', 'final'))
    EXECUTE FUNCTION finops_require_scheduled_rates();

-- A custom meter's source is its name, followed by a slash and the class if there is one. Its price need not be whole
-- micros. NOT VALID skips a scan of the existing rows, which met a stricter rule.
ALTER TABLE subscription_charges
    ADD COLUMN exact_unit_price_micros NUMERIC,
    DROP CONSTRAINT source_is_known,
    ADD CONSTRAINT source_is_known CHECK (
        charge_source IN ('subscription', 'cpuHour', 'gpuHour', 'ramGbHour', 'pvGbHour', 'networkGb')
        OR charge_source ~ '^[a-z0-9][a-z0-9-]*(/.+)?$') NOT VALID;

ALTER TABLE adjustments
    DROP CONSTRAINT meter_is_known,
    ADD CONSTRAINT meter_is_known CHECK (
        meter IN ('subscription', 'cpuHour', 'gpuHour', 'ramGbHour', 'pvGbHour', 'networkGb') OR meter ~ '^[a-z0-9][a-z0-9-]*(/.+)?$');

-- The earlier view and functions, extended to custom_usage.
CREATE OR REPLACE VIEW partition_spans AS
SELECT parent.relname::text AS parent, part.span
  FROM pg_class AS parent
  JOIN pg_namespace AS home ON home.oid = parent.relnamespace
 CROSS JOIN finops_partitions(home.nspname, parent.relname) AS part
 WHERE parent.oid IN ('subscription_charges'::regclass, 'provider_allocations'::regclass, 'custom_usage'::regclass);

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

    FOREACH parent IN ARRAY ARRAY['provider_allocations', 'subscription_charges', 'custom_usage']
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
    IF parent IS NULL OR parent NOT IN ('provider_allocations', 'subscription_charges', 'custom_usage') THEN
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

SELECT finops_ensure_months(now(), now() + interval '2 months');
