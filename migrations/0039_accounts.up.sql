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

-- The terms and members of the accounts, as one object per month that a close settled.
ALTER TABLE billing_periods ADD COLUMN contracts JSONB;

-- The statement of a BillingAccount has an empty namespace, and names one on each line of a Subscription.
ALTER TABLE statements
    ADD COLUMN account TEXT COLLATE "C",
    ADD COLUMN account_uid UUID,
    ADD COLUMN bill_to JSONB;

ALTER TABLE statement_lines
    ADD COLUMN namespace TEXT COLLATE "C",
    ADD COLUMN term_id TEXT COLLATE "C",
    ALTER COLUMN subscription_uid DROP NOT NULL,
    ALTER COLUMN subscription_version_id DROP NOT NULL;

-- quantity is what a re-rating adds to the quantity that monthly terms weigh.
ALTER TABLE adjustments
    ADD COLUMN account TEXT COLLATE "C",
    ADD COLUMN account_uid UUID,
    ADD COLUMN term_id TEXT COLLATE "C",
    ADD COLUMN quantity NUMERIC,
    ALTER COLUMN subscription_uid DROP NOT NULL,
    ALTER COLUMN subscription_version_id DROP NOT NULL,
    DROP CONSTRAINT id_is_valid,
    DROP CONSTRAINT kind_is_known,
    ADD CONSTRAINT id_is_valid CHECK (
        id ~ '^[a-z0-9][a-z0-9.-]{0,62}$' OR kind = 'idle' AND id ~ '^idle:[0-9]{4}-[0-9]{2}$'
        OR kind IN ('terms', 'discount', 'shortfall', 'prepaid') AND id ~ '^contract:[0-9]{4}-[0-9]{2}$'),
    ADD CONSTRAINT kind_is_known CHECK (kind IN ('credit', 'correction', 'rerate', 'idle', 'terms', 'discount', 'shortfall', 'prepaid')),
    ADD CONSTRAINT adjustment_has_a_payer CHECK (
        subscription_uid IS NOT NULL AND subscription_version_id IS NOT NULL OR kind IN ('shortfall', 'prepaid') AND account_uid IS NOT NULL);
