-- The PriceBook rate that OpenCost computed an hour's idle cost with, so that the cost can follow a re-rating. Earlier
-- collectors leave it NULL. own_prices is true if OpenCost did not read the PriceBook's rates.
ALTER TABLE idle_hours
    ADD COLUMN rate_micros BIGINT,
    ADD COLUMN own_prices BOOLEAN NOT NULL DEFAULT false,
    ADD CONSTRAINT rate_not_negative CHECK (rate_micros >= 0);

-- What a close of format 2 computed its idle shares from, as one object per month that it settled, and the hours whose
-- idle cost it lacked. The next close settles their month again if that cost has arrived.
ALTER TABLE billing_periods
    ADD COLUMN settlements JSONB,
    ADD COLUMN idle_awaited TIMESTAMPTZ[];

-- The selection of a re-rating. covered is NULL in earlier rows, which replaced all prices and earlier re-ratings.
ALTER TABLE reratings
    ADD COLUMN position INTEGER, -- Counts the month's re-ratings; created_at can be equal.
    ADD COLUMN meters TEXT[],    -- NULL for all that the prices name.
    ADD COLUMN first_hour TIMESTAMPTZ,
    ADD COLUMN end_hour TIMESTAMPTZ,
    ADD COLUMN covered JSONB,    -- By Subscription uid: the meters that it set, and the end of the final hours.
    ADD COLUMN has_quantities BOOLEAN NOT NULL DEFAULT false;

-- The hours in which a re-rating changes a quantity that idle cost is divided by. billed and unbilled are what it adds to
-- the cluster's quantities.
CREATE TABLE rerated_quantities (
    hour                     TIMESTAMPTZ NOT NULL,
    subscription_version_id  BIGINT NOT NULL,
    offering_version_id      BIGINT NOT NULL,
    pricebook_id             BIGINT,
    subscription_uid         UUID NOT NULL,
    cluster_id               TEXT COLLATE "C" NOT NULL,
    rerating_id              TEXT COLLATE "C" NOT NULL,
    meter                    TEXT COLLATE "C" NOT NULL,
    quantity                 NUMERIC NOT NULL,
    billed                   NUMERIC NOT NULL,
    unbilled                 NUMERIC NOT NULL,

    CONSTRAINT rerated_quantities_pkey PRIMARY KEY (cluster_id, rerating_id, subscription_uid, hour, meter),
    CONSTRAINT quantity_names_its_rerating FOREIGN KEY (cluster_id, rerating_id) REFERENCES reratings (cluster_id, id),
    CONSTRAINT quantity_not_negative CHECK (quantity >= 0),
    CONSTRAINT quantities_are_finite CHECK (quantity + abs(billed) + abs(unbilled) < 'Infinity')
);

CREATE TRIGGER billing_is_append_only BEFORE UPDATE OR DELETE ON rerated_quantities
    FOR EACH ROW EXECUTE FUNCTION finops_refuse_change('billing records are immutable; add an adjustment');
CREATE TRIGGER billing_is_not_truncated BEFORE TRUNCATE ON rerated_quantities
    EXECUTE FUNCTION finops_refuse_change('billing records are immutable; add an adjustment');
ALTER TABLE rerated_quantities ENABLE ALWAYS TRIGGER billing_is_append_only, ENABLE ALWAYS TRIGGER billing_is_not_truncated;
