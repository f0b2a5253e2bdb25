-- Fails if idle shares were booked, because adjustments cannot be deleted.
ALTER TABLE adjustments
    DROP CONSTRAINT id_is_valid,
    DROP CONSTRAINT kind_is_known,
    ADD CONSTRAINT id_is_valid CHECK (id ~ '^[a-z0-9][a-z0-9.-]{0,62}$'),
    ADD CONSTRAINT kind_is_known CHECK (kind IN ('credit', 'correction', 'rerate'));
ALTER TABLE billing_periods DROP COLUMN idle_hours_missing;
DROP TABLE idle_pools, idle_hours;
