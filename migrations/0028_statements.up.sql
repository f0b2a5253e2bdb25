-- Monthly statements and adjustments. The tables are append-only and do not reference charges, so they outlive retention.
-- Each has a primary key and none uses a sequence, so a logical replica can take over without a gap in the numbers.
-- A period is the first instant of a month in UTC.

-- One row per close, with its flags. All months up to a cluster's latest period are closed.
CREATE TABLE billing_periods (
    period            TIMESTAMPTZ NOT NULL,
    closed_at         TIMESTAMPTZ NOT NULL,
    grace             INTERVAL NOT NULL,
    statement_count   INTEGER NOT NULL,
    format_version    SMALLINT NOT NULL, -- Of the rules for lines, rounding and numbering.
    cluster_id        TEXT COLLATE "C" NOT NULL,
    issuer            TEXT NOT NULL,
    assumed_currency  CHAR(3), -- For charges without a currency.
    allowed           TEXT[] NOT NULL DEFAULT '{}', -- The reasons given with --allow.
    waived            JSONB NOT NULL DEFAULT '[]',  -- The blockers that they overrode.
    database_role     TEXT NOT NULL DEFAULT session_user,

    CONSTRAINT billing_periods_pkey PRIMARY KEY (cluster_id, period),
    CONSTRAINT cluster_is_named CHECK (cluster_id <> ''),
    CONSTRAINT period_is_a_month CHECK (date_trunc('month', period AT TIME ZONE 'UTC') = period AT TIME ZONE 'UTC'),
    CONSTRAINT issuer_is_named CHECK (issuer <> ''),
    CONSTRAINT currency_is_a_code CHECK (assumed_currency ~ '^[A-Z]{3}$')
);

-- The hours of one Subscription that a close billed, both included. last_hour is the cut-off: the next close starts
-- after it.
CREATE TABLE billing_cutoffs (
    period            TIMESTAMPTZ NOT NULL,
    first_hour        TIMESTAMPTZ NOT NULL,
    last_hour         TIMESTAMPTZ NOT NULL,
    subscription_uid  UUID NOT NULL,
    namespace_uid     UUID, -- As known at the close.
    cluster_id        TEXT COLLATE "C" NOT NULL,

    CONSTRAINT billing_cutoffs_pkey PRIMARY KEY (cluster_id, subscription_uid, period),
    CONSTRAINT cutoff_names_its_close FOREIGN KEY (cluster_id, period) REFERENCES billing_periods (cluster_id, period),
    CONSTRAINT hours_are_in_order CHECK (
        first_hour <= last_hour AND last_hour AT TIME ZONE 'UTC' < period AT TIME ZONE 'UTC' + interval '1 month')
);

CREATE INDEX billing_cutoffs_by_period ON billing_cutoffs (cluster_id, period);

-- What one namespace owes for one close in one currency.
CREATE TABLE statements (
    serial         BIGINT NOT NULL, -- Counts from 1 per cluster, without gaps.
    period         TIMESTAMPTZ NOT NULL,
    exact_micros   BIGINT NOT NULL,
    total_micros   BIGINT NOT NULL,   -- Rounded to the currency's minor unit.
    minor_digits   SMALLINT NOT NULL, -- The decimals of that unit.
    namespace_uid  UUID,
    cluster_id     TEXT COLLATE "C" NOT NULL,
    number         TEXT COLLATE "C" NOT NULL,
    namespace      TEXT COLLATE "C" NOT NULL,
    currency       CHAR(3) NOT NULL,

    CONSTRAINT statements_pkey PRIMARY KEY (cluster_id, serial),
    CONSTRAINT number_is_issued_once UNIQUE (cluster_id, number),
    CONSTRAINT statement_names_its_close FOREIGN KEY (cluster_id, period) REFERENCES billing_periods (cluster_id, period),
    CONSTRAINT serial_is_positive CHECK (serial > 0),
    CONSTRAINT minor_unit_is_whole_micros CHECK (minor_digits BETWEEN 0 AND 6),
    CONSTRAINT currency_is_a_code CHECK (currency ~ '^[A-Z]{3}$')
);

CREATE INDEX statements_by_period ON statements (cluster_id, period, namespace);

-- One adjustment, or the sum of the charges of one Subscription, month and meter.
CREATE TABLE statement_lines (
    serial                   BIGINT NOT NULL,
    period                   TIMESTAMPTZ NOT NULL, -- The month concerned, which may precede the statement's.
    exact_micros             BIGINT NOT NULL,
    amount_micros            BIGINT NOT NULL, -- Rounded so that the lines add up to total_micros.
    subscription_version_id  BIGINT NOT NULL, -- The newest version that the line's entries name.
    line                     INTEGER NOT NULL,
    subscription_uid         UUID NOT NULL,
    cluster_id               TEXT COLLATE "C" NOT NULL,
    name                     TEXT COLLATE "C" NOT NULL,
    offering                 TEXT COLLATE "C" NOT NULL, -- As namespace/name.
    kind                     TEXT COLLATE "C" NOT NULL,
    meter                    TEXT COLLATE "C",
    adjustment_id            TEXT COLLATE "C",

    CONSTRAINT statement_lines_pkey PRIMARY KEY (cluster_id, serial, line),
    CONSTRAINT line_names_its_statement FOREIGN KEY (cluster_id, serial) REFERENCES statements (cluster_id, serial),
    CONSTRAINT line_is_positive CHECK (line > 0),
    CONSTRAINT amount_not_zero CHECK (exact_micros <> 0),
    CONSTRAINT line_is_charge_or_adjustment CHECK ((kind = 'charge') = (adjustment_id IS NULL))
);

-- Signed amounts that are billed in addition to the charges. One id has several rows if it re-rates several meters.
CREATE TABLE adjustments (
    period                   TIMESTAMPTZ NOT NULL, -- The month concerned.
    billing_period           TIMESTAMPTZ NOT NULL, -- The month whose statement carries it.
    created_at               TIMESTAMPTZ NOT NULL,
    amount_micros            BIGINT NOT NULL,
    subscription_version_id  BIGINT NOT NULL,
    item                     INTEGER NOT NULL DEFAULT 1,
    subscription_uid         UUID NOT NULL,
    cluster_id               TEXT COLLATE "C" NOT NULL,
    id                       TEXT COLLATE "C" NOT NULL,
    kind                     TEXT COLLATE "C" NOT NULL,
    meter                    TEXT COLLATE "C",
    currency                 CHAR(3) NOT NULL,
    reason                   TEXT NOT NULL,
    reverses                 TEXT COLLATE "C",
    database_role            TEXT NOT NULL DEFAULT session_user,

    CONSTRAINT adjustments_pkey PRIMARY KEY (cluster_id, id, item),
    CONSTRAINT adjustment_is_reversed_once UNIQUE (cluster_id, reverses, item),
    CONSTRAINT adjustment_names_its_subscription
        FOREIGN KEY (cluster_id, subscription_version_id) REFERENCES subscriptions (cluster_id, id),
    CONSTRAINT id_is_valid CHECK (id ~ '^[a-z0-9][a-z0-9.-]{0,62}$'),
    CONSTRAINT kind_is_known CHECK (kind IN ('credit', 'correction', 'rerate')),
    CONSTRAINT meter_is_known CHECK (meter IN ('subscription', 'cpuHour', 'gpuHour', 'ramGbHour', 'pvGbHour', 'networkGb')),
    CONSTRAINT amount_not_zero CHECK (amount_micros <> 0),
    CONSTRAINT credit_is_negative CHECK (kind <> 'credit' OR reverses IS NOT NULL OR amount_micros < 0),
    CONSTRAINT currency_is_a_code CHECK (currency ~ '^[A-Z]{3}$'),
    CONSTRAINT reason_is_given CHECK (reason <> ''),
    CONSTRAINT period_is_a_month CHECK (
        date_trunc('month', period AT TIME ZONE 'UTC') = period AT TIME ZONE 'UTC'
        AND date_trunc('month', billing_period AT TIME ZONE 'UTC') = billing_period AT TIME ZONE 'UTC'),
    CONSTRAINT periods_are_in_order CHECK (period <= billing_period)
);

CREATE INDEX adjustments_by_billing_period ON adjustments (cluster_id, billing_period);

-- The request behind the adjustments of kind 'rerate' that have the same id.
CREATE TABLE reratings (
    period            TIMESTAMPTZ NOT NULL,
    created_at        TIMESTAMPTZ NOT NULL,
    subscription_uid  UUID, -- The root of the selected subtree; NULL for all Subscriptions.
    cluster_id        TEXT COLLATE "C" NOT NULL,
    id                TEXT COLLATE "C" NOT NULL,
    reason            TEXT NOT NULL,
    namespaces        TEXT[] NOT NULL, -- Empty for all.
    prices            JSONB NOT NULL,

    CONSTRAINT reratings_pkey PRIMARY KEY (cluster_id, id),
    CONSTRAINT cluster_is_named CHECK (cluster_id <> '')
);

-- Logical replication fires no statement triggers for UPDATE and DELETE, so those are row triggers.
DO $$
DECLARE
    target NAME;
BEGIN
    FOREACH target IN ARRAY
        ARRAY['billing_periods', 'billing_cutoffs', 'statements', 'statement_lines', 'adjustments', 'reratings']
    LOOP
        EXECUTE format('CREATE TRIGGER billing_is_append_only BEFORE UPDATE OR DELETE ON %I FOR EACH ROW'
            ' EXECUTE FUNCTION finops_refuse_change(%L)', target, 'billing records are immutable; add an adjustment');
        EXECUTE format('CREATE TRIGGER billing_is_not_truncated BEFORE TRUNCATE ON %I'
            ' EXECUTE FUNCTION finops_refuse_change(%L)', target, 'billing records are immutable; add an adjustment');
        EXECUTE format('ALTER TABLE %I ENABLE ALWAYS TRIGGER billing_is_append_only,'
            ' ENABLE ALWAYS TRIGGER billing_is_not_truncated', target);
    END LOOP;
END
$$;
