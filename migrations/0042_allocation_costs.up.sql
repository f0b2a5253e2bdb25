-- What OpenCost says that the workloads of an hour cost, in one row per kind of cost. The namespaces are in arrays, because
-- a row for each would take ten times the space.
CREATE TABLE allocation_costs (
    hour              TIMESTAMPTZ NOT NULL,
    whole             BOOLEAN NOT NULL, -- The hour had ended, and every allocation had a valid cost.
    own_prices        BOOLEAN NOT NULL DEFAULT false, -- OpenCost did not read the PriceBook's rates, so currency is assumed.
    cluster_id        TEXT COLLATE "C" NOT NULL,
    aggregation       TEXT COLLATE "C" NOT NULL,
    kind              TEXT COLLATE "C" NOT NULL, -- A built-in meter, loadBalancer or otherCost.
    currency          CHAR(3) NOT NULL,
    namespaces        TEXT[] COLLATE "C" NOT NULL,
    amounts_micros    BIGINT[] NOT NULL, -- One per namespace. An adjustment can make it negative.

    CONSTRAINT allocation_costs_pkey PRIMARY KEY (cluster_id, hour, aggregation, kind),
    CONSTRAINT cluster_is_named CHECK (cluster_id <> ''),
    CONSTRAINT hour_is_whole CHECK (date_trunc('hour', hour AT TIME ZONE 'UTC') = hour AT TIME ZONE 'UTC'),
    CONSTRAINT currency_is_a_code CHECK (currency ~ '^[A-Z]{3}$'),
    CONSTRAINT namespaces_have_amounts CHECK (cardinality(namespaces) = cardinality(amounts_micros))
);
