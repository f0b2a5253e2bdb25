-- The final hours in which the unbilled usage of a SharedCost's namespace was counted. Charge runs keep the rows of open
-- months current. A close stores the rows that it billed with closed set, and those never change.
CREATE TABLE pooled_hours (
    hour        TIMESTAMPTZ NOT NULL,
    digest      BIGINT NOT NULL, -- Of the hour's final usage, and of the Subscriptions that can select the namespace.
    closed      BOOLEAN NOT NULL,
    cluster_id  TEXT COLLATE "C" NOT NULL,
    namespace   TEXT COLLATE "C" NOT NULL,

    CONSTRAINT pooled_hours_pkey PRIMARY KEY (cluster_id, closed, hour, namespace)
);

-- The usage of those hours that no Subscription pays for.
CREATE TABLE pooled_usage (
    hour          TIMESTAMPTZ NOT NULL,
    pricebook_id  BIGINT NOT NULL, -- Zero without a PriceBook.
    closed        BOOLEAN NOT NULL,
    cluster_id    TEXT COLLATE "C" NOT NULL,
    namespace     TEXT COLLATE "C" NOT NULL,
    source        TEXT COLLATE "C" NOT NULL, -- The meter with its class.
    reason        TEXT COLLATE "C" NOT NULL,
    quantity      NUMERIC NOT NULL,

    CONSTRAINT pooled_usage_pkey PRIMARY KEY (cluster_id, closed, hour, namespace, source, reason, pricebook_id),
    CONSTRAINT quantity_not_negative CHECK (quantity >= 0)
);
