-- This fails if a line of a new kind is booked: earlier releases could not settle its month.
ALTER TABLE billing_periods DROP COLUMN cloud_deliveries;

ALTER TABLE adjustments
    DROP CONSTRAINT id_is_valid,
    DROP CONSTRAINT kind_is_known,
    DROP CONSTRAINT adjustment_has_a_payer,
    ADD CONSTRAINT id_is_valid CHECK (
        id ~ '^[a-z0-9][a-z0-9.-]{0,62}$' OR kind = 'idle' AND id ~ '^idle:[0-9]{4}-[0-9]{2}$'
        OR kind IN ('terms', 'discount', 'shortfall', 'prepaid') AND id ~ '^contract:[0-9]{4}-[0-9]{2}$'),
    ADD CONSTRAINT kind_is_known CHECK (kind IN ('credit', 'correction', 'rerate', 'idle', 'terms', 'discount', 'shortfall', 'prepaid')),
    ADD CONSTRAINT adjustment_has_a_payer CHECK (
        subscription_uid IS NOT NULL AND subscription_version_id IS NOT NULL OR kind IN ('shortfall', 'prepaid') AND account_uid IS NOT NULL);

DROP TABLE shared_costs;
