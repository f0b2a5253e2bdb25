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
