-- One row per version of every SharedCost.
CREATE TABLE shared_costs (
    id            BIGINT GENERATED ALWAYS AS IDENTITY,
    generation    BIGINT NOT NULL,
    created_at    TIMESTAMPTZ NOT NULL, -- Of the object.
    valid_from    TIMESTAMPTZ NOT NULL,
    deleted_at    TIMESTAMPTZ, -- On the newest row of an object that is gone.
    uid           UUID NOT NULL,
    cluster_id    TEXT COLLATE "C" NOT NULL,
    name          TEXT COLLATE "C" NOT NULL,
    spec          JSONB NOT NULL,

    CONSTRAINT shared_costs_pkey PRIMARY KEY (cluster_id, id),
    CONSTRAINT spec_is_object CHECK (jsonb_typeof(spec) = 'object')
);

CREATE INDEX shared_costs_by_uid ON shared_costs (cluster_id, uid, id);

CREATE TRIGGER version_is_history BEFORE UPDATE ON shared_costs
    FOR EACH ROW WHEN (
        (OLD.id, OLD.generation, OLD.created_at, OLD.valid_from, OLD.uid, OLD.cluster_id, OLD.name, OLD.spec)
        IS DISTINCT FROM
        (NEW.id, NEW.generation, NEW.created_at, NEW.valid_from, NEW.uid, NEW.cluster_id, NEW.name, NEW.spec))
    EXECUTE FUNCTION finops_refuse_change('a version is history; only deleted_at may be set');
ALTER TABLE shared_costs ENABLE ALWAYS TRIGGER version_is_history;

-- A surcharge and a one-time fee belong to an account, and a manual credit can. A cloud cost and a share belong to a
-- Subscription, and their term_id is the cloud's service or the name of the SharedCost.
ALTER TABLE adjustments
    DROP CONSTRAINT id_is_valid,
    DROP CONSTRAINT kind_is_known,
    DROP CONSTRAINT adjustment_has_a_payer,
    ADD CONSTRAINT id_is_valid CHECK (
        id ~ '^[a-z0-9][a-z0-9.-]{0,62}$' OR kind = 'idle' AND id ~ '^idle:[0-9]{4}-[0-9]{2}$'
        OR kind IN ('terms', 'discount', 'surcharge', 'cloud', 'shared', 'shortfall', 'prepaid') AND id ~ '^contract:[0-9]{4}-[0-9]{2}$'),
    ADD CONSTRAINT kind_is_known CHECK (
        kind IN ('credit', 'correction', 'rerate', 'idle', 'terms', 'discount', 'surcharge', 'cloud', 'shared', 'shortfall', 'prepaid', 'fee')),
    ADD CONSTRAINT adjustment_has_a_payer CHECK (
        subscription_uid IS NOT NULL AND subscription_version_id IS NOT NULL
        OR kind IN ('surcharge', 'shortfall', 'prepaid', 'fee', 'credit') AND account_uid IS NOT NULL);

-- The ids in cloud_deliveries that were current at the close, for its month and all earlier ones.
ALTER TABLE billing_periods ADD COLUMN cloud_deliveries BIGINT[];
