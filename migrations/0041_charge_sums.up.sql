-- The sums of subscription_charges per month, with the amount of each day. Every value can be added and subtracted, so
-- the triggers below need only the changed rows. Retention does not affect them.
CREATE TABLE stored_charge_sums (
    month                    TIMESTAMPTZ NOT NULL,
    subscription_version_id  BIGINT NOT NULL,
    subscription_uid         UUID NOT NULL,
    finalized                BOOLEAN NOT NULL,
    cluster_id               TEXT COLLATE "C" NOT NULL,
    charge_source            TEXT COLLATE "C" NOT NULL,
    currency                 TEXT COLLATE "C" NOT NULL, -- Empty if the rows have none.
    unit_price_micros        NUMERIC NOT NULL, -- -1 if the rows have none.
    amount_micros            NUMERIC NOT NULL,
    quantity                 NUMERIC NOT NULL,
    hours                    BIT(744) NOT NULL, -- The hours of the month that have a row, from the left.
    daily_micros             NUMERIC[] NOT NULL, -- Always 31 days.

    CONSTRAINT stored_charge_sums_pkey PRIMARY KEY (
        cluster_id, month, subscription_uid, subscription_version_id, charge_source, currency, unit_price_micros, finalized)
) WITH (autovacuum_vacuum_scale_factor = 0.02); -- Each charge run replaces the rows of the current month.

-- The months whose stored sums are not valid yet, from the Subscription next_uid on.
CREATE TABLE pending_charge_sums (
    month       TIMESTAMPTZ NOT NULL,
    next_uid    UUID NOT NULL DEFAULT '00000000-0000-0000-0000-000000000000',
    cluster_id  TEXT COLLATE "C" NOT NULL,

    CONSTRAINT pending_charge_sums_pkey PRIMARY KEY (cluster_id, month),
    CONSTRAINT month_starts_on_the_first CHECK (date_trunc('month', month AT TIME ZONE 'UTC') = month AT TIME ZONE 'UTC')
);

-- Computes a month's sums from the rows, for a range of uids that includes both ends.
CREATE FUNCTION finops_sum_charges(cluster TEXT, starts TIMESTAMPTZ, first_uid UUID, last_uid UUID) RETURNS TABLE (
        subscription_uid UUID, subscription_version_id BIGINT, charge_source TEXT, currency TEXT, unit_price_micros NUMERIC,
        finalized BOOLEAN, amount_micros NUMERIC, quantity NUMERIC, hours BIT(744), daily_micros NUMERIC[])
    LANGUAGE plpgsql STABLE ROWS 100
    SET timezone = 'UTC'
    SET jit = off
    SET work_mem = '64MB'
    SET plan_cache_mode = force_custom_plan
AS $$
BEGIN
    RETURN QUERY
    SELECT m.uid, m.version, m.source::text, coalesce(m.currency::text, ''), coalesce(m.price, -1), m.final, m.amount,
           coalesce(m.quantity, 0), m.hours::bit(744),
           ARRAY(SELECT coalesce(m.amounts[array_position(m.days, day)], 0) FROM generate_series(1, 31) AS day)
      FROM (SELECT d.uid, d.version, d.source, d.currency, d.price, d.final, sum(d.amount) AS amount, sum(d.quantity) AS quantity,
                   bit_or(d.hours::bit(24)::bit(744) >> (d.day - 1) * 24) AS hours, array_agg(d.day) AS days, array_agg(d.amount) AS amounts
              FROM (SELECT c.subscription_uid AS uid, c.subscription_version_id AS version, c.charge_source AS source, c.currency,
                           coalesce(c.exact_unit_price_micros, c.unit_price_micros) AS price, c.finalized AS final,
                           date_part('day', c.window_start)::int AS day, sum(c.amount_micros) AS amount, sum(c.quantity) AS quantity,
                           bit_or(1 << 23 - date_part('hour', c.window_start)::int) AS hours
                      FROM subscription_charges AS c
                     WHERE c.cluster_id = cluster AND c.window_start >= starts AND c.window_start < starts + interval '1 month'
                       AND c.subscription_uid BETWEEN first_uid AND last_uid
                     GROUP BY 1, 2, 3, 4, 5, 6, 7) AS d
             GROUP BY 1, 2, 3, 4, 5, 6) AS m;
END
$$;

-- The sums of all months. Those that are pending are computed from the rows.
CREATE VIEW charge_sums AS
SELECT cluster_id, month, subscription_uid, subscription_version_id, charge_source, currency, unit_price_micros, finalized,
       amount_micros, quantity, hours, daily_micros
  FROM stored_charge_sums AS s
 WHERE NOT EXISTS (SELECT FROM pending_charge_sums AS p
                    WHERE p.cluster_id = s.cluster_id AND p.month = s.month AND p.next_uid <= s.subscription_uid)
 UNION ALL
SELECT p.cluster_id, p.month, s.subscription_uid, s.subscription_version_id, s.charge_source COLLATE "C", s.currency COLLATE "C",
       s.unit_price_micros, s.finalized, s.amount_micros, s.quantity, s.hours::bit(744), s.daily_micros
  FROM pending_charge_sums AS p
 CROSS JOIN finops_sum_charges(p.cluster_id, p.month, p.next_uid, 'ffffffff-ffff-ffff-ffff-ffffffffffff') AS s;

-- A trigger also covers the collectors of earlier releases. It runs as the owner because their role may have no privileges
-- on the new table.
CREATE FUNCTION finops_track_charge_sums() RETURNS trigger
    LANGUAGE plpgsql
    SECURITY DEFINER
    SET timezone = 'UTC'
    SET jit = off
    SET work_mem = '64MB'
AS $$
DECLARE
    selected CONSTANT TEXT := 'SELECT cluster_id, window_start, subscription_uid, subscription_version_id, charge_source, currency,'
        ' coalesce(exact_unit_price_micros, unit_price_micros) AS price, finalized, %1$s amount_micros AS amount, %1$s quantity AS quantity'
        ' FROM %2$s';
    changes  TEXT[];
    emptied  TID[];
BEGIN
    IF TG_OP <> 'DELETE' THEN
        IF EXISTS (SELECT FROM added) THEN
            changes := changes || format(selected, '', 'added');
        END IF;
    END IF;
    IF TG_OP <> 'INSERT' THEN
        IF EXISTS (SELECT FROM removed) THEN
            changes := changes || format(selected, '-', 'removed');
        END IF;
    END IF;
    IF changes IS NULL THEN
        RETURN NULL;
    END IF;

    -- Filling pending sums takes this lock exclusively, so it either sees these rows or ends before they are added.
    PERFORM pg_advisory_xact_lock_shared(hashtext('finops_charge_sums'), 'stored_charge_sums'::regclass::oid::int);
    EXECUTE format($sql$
        WITH by_day AS (
            SELECT cluster_id, date_trunc('day', window_start) AS day, subscription_uid, subscription_version_id, charge_source, currency,
                   price, finalized, sum(amount) AS amount, sum(quantity) AS quantity,
                   bit_xor(1 << 23 - date_part('hour', window_start)::int) AS hours
              FROM (%s) AS change
             GROUP BY 1, 2, 3, 4, 5, 6, 7, 8
        ), by_month AS (
            SELECT cluster_id, date_trunc('month', day) AS month, subscription_uid, subscription_version_id, charge_source, currency,
                   price, finalized, sum(amount) AS amount, sum(quantity) AS quantity,
                   bit_xor(hours::bit(24)::bit(744) >> (date_part('day', day)::int - 1) * 24) AS hours,
                   array_agg(date_part('day', day)::int) AS days, array_agg(amount) AS amounts
              FROM by_day
             GROUP BY 1, 2, 3, 4, 5, 6, 7, 8
        ), written AS (
            INSERT INTO stored_charge_sums AS s (cluster_id, month, subscription_uid, subscription_version_id, charge_source, currency,
                   unit_price_micros, finalized, amount_micros, quantity, hours, daily_micros)
            SELECT cluster_id, month, subscription_uid, subscription_version_id, charge_source, coalesce(currency::text, ''),
                   coalesce(price, -1), finalized, amount, coalesce(quantity, 0), hours,
                   ARRAY(SELECT coalesce(amounts[array_position(days, day)], 0) FROM generate_series(1, 31) AS day)
              FROM by_month
             ORDER BY 1, 2, 3, 4, 5, 6, 7, 8
            ON CONFLICT ON CONSTRAINT stored_charge_sums_pkey DO UPDATE
               SET amount_micros = s.amount_micros + excluded.amount_micros,
                   quantity = s.quantity + excluded.quantity,
                   hours = s.hours # excluded.hours,
                   daily_micros = ARRAY(SELECT unnest(s.daily_micros) + unnest(excluded.daily_micros))
             WHERE NOT $1 OR s.hours & excluded.hours = B'0'::bit(744) -- Otherwise dropped rows are being restored.
            RETURNING s.ctid AS tuple, s.hours
        )
        SELECT array_agg(tuple) FROM written WHERE hours = B'0'::bit(744)$sql$, array_to_string(changes, ' UNION ALL '))
        INTO emptied USING TG_OP = 'INSERT';
    IF emptied IS NOT NULL THEN
        DELETE FROM stored_charge_sums WHERE ctid = ANY (emptied);
    END IF;
    RETURN NULL;
END
$$;

DO $$
BEGIN
    EXECUTE format('ALTER FUNCTION finops_sum_charges(TEXT, TIMESTAMPTZ, UUID, UUID) SET search_path = %I, pg_temp', current_schema());
    EXECUTE format('ALTER FUNCTION finops_track_charge_sums() SET search_path = %I, pg_temp', current_schema());
END
$$;

REVOKE ALL ON FUNCTION finops_track_charge_sums() FROM PUBLIC;

-- They do not fire on a logical subscriber, which receives the sums.
CREATE TRIGGER inserted_charges_are_summed AFTER INSERT ON subscription_charges
    REFERENCING NEW TABLE AS added
    FOR EACH STATEMENT EXECUTE FUNCTION finops_track_charge_sums();
CREATE TRIGGER updated_charges_are_summed AFTER UPDATE ON subscription_charges
    REFERENCING OLD TABLE AS removed NEW TABLE AS added
    FOR EACH STATEMENT EXECUTE FUNCTION finops_track_charge_sums();
CREATE TRIGGER deleted_charges_are_summed AFTER DELETE ON subscription_charges
    REFERENCING OLD TABLE AS removed
    FOR EACH STATEMENT EXECUTE FUNCTION finops_track_charge_sums();

-- Retention also keeps charges until they are added up.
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
        EXECUTE format('SELECT EXISTS (SELECT FROM %I.pending_charge_sums WHERE cluster_id = $1 AND month < $2)', home)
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

-- Creating the triggers blocks writers until the commit, so this misses no month. It reads one index entry for each.
WITH RECURSIVE charged (cluster_id, month) AS (
    SELECT cluster_id, date_trunc('month', (SELECT min(window_start) FROM subscription_charges WHERE cluster_id = c.cluster_id), 'UTC')
      FROM (SELECT DISTINCT cluster_id FROM subscriptions) AS c
     UNION ALL
    SELECT cluster_id,
           date_trunc('month', (SELECT min(window_start)
                                  FROM subscription_charges
                                 WHERE cluster_id = charged.cluster_id
                                   AND window_start >= (month AT TIME ZONE 'UTC' + interval '1 month') AT TIME ZONE 'UTC'), 'UTC')
      FROM charged
     WHERE month IS NOT NULL
)
INSERT INTO pending_charge_sums (cluster_id, month)
SELECT cluster_id, month FROM charged WHERE month IS NOT NULL;
