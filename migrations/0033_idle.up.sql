-- The cost of node capacity that no workload requested or used, as OpenCost prices it. An hour's rows are added when it
-- is first due. They have no amount until a request succeeds, and are not updated afterwards.
CREATE TABLE idle_hours (
    hour           TIMESTAMPTZ NOT NULL,
    updated_at     TIMESTAMPTZ NOT NULL,
    amount_micros  BIGINT,
    failures       INTEGER NOT NULL DEFAULT 0,
    cluster_id     TEXT COLLATE "C" NOT NULL,
    meter          TEXT COLLATE "C" NOT NULL,
    currency       CHAR(3),
    last_error     TEXT,

    CONSTRAINT idle_hours_pkey PRIMARY KEY (cluster_id, hour, meter),
    CONSTRAINT cluster_is_named CHECK (cluster_id <> ''),
    CONSTRAINT hour_is_whole CHECK (date_trunc('hour', hour AT TIME ZONE 'UTC') = hour AT TIME ZONE 'UTC'),
    CONSTRAINT meter_has_capacity CHECK (meter IN ('cpuHour', 'gpuHour', 'ramGbHour')),
    CONSTRAINT amount_not_negative CHECK (amount_micros >= 0),
    CONSTRAINT amount_and_currency_go_together CHECK ((amount_micros IS NULL) = (currency IS NULL)),
    CONSTRAINT currency_is_a_code CHECK (currency ~ '^[A-Z]{3}$')
);

-- The totals from which a close computed its idle shares. Hours can be collected after the close, so the shares could
-- not be verified without them.
CREATE TABLE idle_pools (
    period       TIMESTAMPTZ NOT NULL,
    idle_micros  BIGINT NOT NULL,
    cluster_id   TEXT COLLATE "C" NOT NULL,
    meter        TEXT COLLATE "C" NOT NULL,
    currency     CHAR(3) NOT NULL,
    measured     NUMERIC NOT NULL,
    billed       NUMERIC NOT NULL,

    CONSTRAINT idle_pools_pkey PRIMARY KEY (cluster_id, period, meter, currency),
    CONSTRAINT pool_names_its_close FOREIGN KEY (cluster_id, period) REFERENCES billing_periods (cluster_id, period),
    CONSTRAINT amount_not_negative CHECK (idle_micros >= 0),
    CONSTRAINT quantities_not_negative CHECK (measured >= 0 AND billed >= 0),
    CONSTRAINT quantities_are_finite CHECK (measured < 'Infinity' AND billed < 'Infinity'),
    CONSTRAINT currency_is_a_code CHECK (currency ~ '^[A-Z]{3}$')
);

CREATE TRIGGER billing_is_append_only BEFORE UPDATE OR DELETE ON idle_pools
    FOR EACH ROW EXECUTE FUNCTION finops_refuse_change('billing records are immutable; add an adjustment');
CREATE TRIGGER billing_is_not_truncated BEFORE TRUNCATE ON idle_pools
    EXECUTE FUNCTION finops_refuse_change('billing records are immutable; add an adjustment');
ALTER TABLE idle_pools ENABLE ALWAYS TRIGGER billing_is_append_only, ENABLE ALWAYS TRIGGER billing_is_not_truncated;

-- NULL if no Subscription shared idle cost in the month.
ALTER TABLE billing_periods ADD COLUMN idle_hours_missing INTEGER;

-- An idle share is an adjustment. Its id, such as idle:2027-01, cannot collide with one that a user chose.
ALTER TABLE adjustments
    DROP CONSTRAINT id_is_valid,
    DROP CONSTRAINT kind_is_known,
    ADD CONSTRAINT id_is_valid CHECK (id ~ '^[a-z0-9][a-z0-9.-]{0,62}$' OR kind = 'idle' AND id ~ '^idle:[0-9]{4}-[0-9]{2}$'),
    ADD CONSTRAINT kind_is_known CHECK (kind IN ('credit', 'correction', 'rerate', 'idle'));
