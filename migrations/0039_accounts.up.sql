-- One row per version of every BillingAccount.
CREATE TABLE billing_accounts (
    id            BIGINT GENERATED ALWAYS AS IDENTITY,
    generation    BIGINT NOT NULL,
    created_at    TIMESTAMPTZ NOT NULL, -- Of the object.
    valid_from    TIMESTAMPTZ NOT NULL,
    deleted_at    TIMESTAMPTZ, -- On the newest row of an object that is gone.
    uid           UUID NOT NULL,
    cluster_id    TEXT COLLATE "C" NOT NULL,
    name          TEXT COLLATE "C" NOT NULL,
    spec          JSONB NOT NULL,

    CONSTRAINT billing_accounts_pkey PRIMARY KEY (cluster_id, id),
    CONSTRAINT spec_is_object CHECK (jsonb_typeof(spec) = 'object')
);

CREATE INDEX billing_accounts_by_uid ON billing_accounts (cluster_id, uid, id);

CREATE TRIGGER version_is_history BEFORE UPDATE ON billing_accounts
    FOR EACH ROW WHEN (
        (OLD.id, OLD.generation, OLD.created_at, OLD.valid_from, OLD.uid, OLD.cluster_id, OLD.name, OLD.spec)
        IS DISTINCT FROM
        (NEW.id, NEW.generation, NEW.created_at, NEW.valid_from, NEW.uid, NEW.cluster_id, NEW.name, NEW.spec))
    EXECUTE FUNCTION finops_refuse_change('a version is history; only deleted_at may be set');
ALTER TABLE billing_accounts ENABLE ALWAYS TRIGGER version_is_history;

-- One row per version of every SubscriptionSet.
CREATE TABLE subscription_sets (
    id            BIGINT GENERATED ALWAYS AS IDENTITY,
    generation    BIGINT NOT NULL,
    created_at    TIMESTAMPTZ NOT NULL, -- Of the object.
    valid_from    TIMESTAMPTZ NOT NULL,
    deleted_at    TIMESTAMPTZ, -- On the newest row of an object that is gone.
    uid           UUID NOT NULL,
    cluster_id    TEXT COLLATE "C" NOT NULL,
    name          TEXT COLLATE "C" NOT NULL,
    spec          JSONB NOT NULL,

    CONSTRAINT subscription_sets_pkey PRIMARY KEY (cluster_id, id),
    CONSTRAINT spec_is_object CHECK (jsonb_typeof(spec) = 'object')
);

CREATE INDEX subscription_sets_by_uid ON subscription_sets (cluster_id, uid, id);

CREATE TRIGGER version_is_history BEFORE UPDATE ON subscription_sets
    FOR EACH ROW WHEN (
        (OLD.id, OLD.generation, OLD.created_at, OLD.valid_from, OLD.uid, OLD.cluster_id, OLD.name, OLD.spec)
        IS DISTINCT FROM
        (NEW.id, NEW.generation, NEW.created_at, NEW.valid_from, NEW.uid, NEW.cluster_id, NEW.name, NEW.spec))
    EXECUTE FUNCTION finops_refuse_change('a version is history; only deleted_at may be set');
ALTER TABLE subscription_sets ENABLE ALWAYS TRIGGER version_is_history;
