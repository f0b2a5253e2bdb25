-- The current version of each month of each cloud bill. A replacement gets a new id.
CREATE TABLE cloud_deliveries (
    id              BIGINT GENERATED ALWAYS AS IDENTITY,
    period          TIMESTAMPTZ NOT NULL, -- The billing month.
    delivered_at    TIMESTAMPTZ NOT NULL,
    imported_at     TIMESTAMPTZ NOT NULL,
    covered_until   TIMESTAMPTZ NOT NULL, -- The end of the latest usage.
    cluster_id      TEXT COLLATE "C" NOT NULL,
    source          TEXT COLLATE "C" NOT NULL,
    exchange_rates  JSONB NOT NULL, -- The month's rate of each currency, such as {"USD": "0.92"}.
    settings        JSONB, -- How the rows were read. A closed month keeps them.

    CONSTRAINT cloud_deliveries_pkey PRIMARY KEY (cluster_id, id),
    CONSTRAINT month_is_delivered_once UNIQUE (cluster_id, period, source)
);

-- The exact sums of a delivery's rows.
CREATE TABLE cloud_costs (
    delivery_id   BIGINT NOT NULL,
    first_day     TIMESTAMPTZ NOT NULL, -- The start of the UTC day in which the charge period begins.
    end_day       TIMESTAMPTZ NOT NULL, -- The end of the one in which it ends.
    row_count     BIGINT NOT NULL,
    excluded      BOOLEAN NOT NULL,
    cluster_id    TEXT COLLATE "C" NOT NULL,
    namespace     TEXT COLLATE "C" NOT NULL, -- The tag's value. Empty without one.
    service       TEXT COLLATE "C" NOT NULL,
    currency      CHAR(3) NOT NULL,
    amount        NUMERIC NOT NULL,
    usage_amount  NUMERIC NOT NULL, -- The part of amount in the category Usage, which a forecast extends.

    CONSTRAINT cost_names_its_delivery FOREIGN KEY (cluster_id, delivery_id) REFERENCES cloud_deliveries (cluster_id, id) ON DELETE CASCADE
);

CREATE INDEX cloud_costs_by_delivery ON cloud_costs (cluster_id, delivery_id);

-- Where bills come from: a CostJob, named namespace/name, or files that are imported by hand.
CREATE TABLE cloud_sources (
    first_month             TIMESTAMPTZ, -- The month in which its CostJob was first seen. NULL for files.
    retired_at              TIMESTAMPTZ, -- Since then, no close waits for it.
    complete_after_seconds  BIGINT NOT NULL,
    cluster_id              TEXT COLLATE "C" NOT NULL,
    source                  TEXT COLLATE "C" NOT NULL,
    settings                JSONB NOT NULL,
    exchange_rates          JSONB NOT NULL, -- As in the CostJob.
    progress                JSONB NOT NULL DEFAULT '{}', -- The objects that the CostJob need not download again.

    CONSTRAINT cloud_sources_pkey PRIMARY KEY (cluster_id, source)
);

-- The newest files that a source has for a month. They can also hold rows of other billing months, so a delivery is
-- the sum of all exports' rows of its month.
CREATE TABLE cloud_exports (
    period         TIMESTAMPTZ NOT NULL,
    delivered_at   TIMESTAMPTZ NOT NULL,
    checked_at     TIMESTAMPTZ NOT NULL, -- When the cloud was last known to have no newer version.
    covered_until  TIMESTAMPTZ NOT NULL,
    ignored_at     TIMESTAMPTZ, -- Set if the export that was last read did not replace this one.
    row_count      BIGINT NOT NULL, -- Of its own month, like tagged_rows and sample.
    tagged_rows    BIGINT NOT NULL,
    stray_rows     BIGINT NOT NULL, -- Of other months.
    digest         BIGINT NOT NULL,
    ends           BIGINT NOT NULL DEFAULT 0, -- The sum of the hashes of each file's last row.
    cluster_id     TEXT COLLATE "C" NOT NULL,
    source         TEXT COLLATE "C" NOT NULL,
    ignored_cause  TEXT,
    settings       JSONB NOT NULL,
    sample         BIGINT[] NOT NULL, -- The smallest hashes of the rows.
    stray_sample   BIGINT[] NOT NULL DEFAULT '{}',
    replaced       BIGINT[] NOT NULL, -- The digests of earlier versions.

    CONSTRAINT cloud_exports_pkey PRIMARY KEY (cluster_id, source, period),
    CONSTRAINT export_names_its_source FOREIGN KEY (cluster_id, source) REFERENCES cloud_sources (cluster_id, source)
);

-- The sums of an export, as in cloud_costs.
CREATE TABLE cloud_export_costs (
    export_period  TIMESTAMPTZ NOT NULL,
    period         TIMESTAMPTZ NOT NULL, -- The billing month of the rows.
    first_day      TIMESTAMPTZ NOT NULL,
    end_day        TIMESTAMPTZ NOT NULL,
    row_count      BIGINT NOT NULL,
    digest         BIGINT NOT NULL, -- Of the rows.
    excluded       BOOLEAN NOT NULL,
    cluster_id     TEXT COLLATE "C" NOT NULL,
    source         TEXT COLLATE "C" NOT NULL,
    namespace      TEXT COLLATE "C" NOT NULL,
    service        TEXT COLLATE "C" NOT NULL,
    currency       CHAR(3) NOT NULL,
    overlap        TEXT NOT NULL DEFAULT 'distinct', -- Or repeated, if another export has these rows, or doubtful.
    amount         NUMERIC NOT NULL,
    usage_amount   NUMERIC NOT NULL
);

CREATE INDEX cloud_export_costs_by_month ON cloud_export_costs (cluster_id, source, period);
CREATE INDEX cloud_export_costs_by_export ON cloud_export_costs (cluster_id, source, export_period);
