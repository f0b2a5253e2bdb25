-- This fails if a contract was settled: earlier releases cannot read its rows.
ALTER TABLE adjustments
    DROP CONSTRAINT adjustment_has_a_payer,
    DROP CONSTRAINT id_is_valid,
    DROP CONSTRAINT kind_is_known,
    ADD CONSTRAINT id_is_valid CHECK (id ~ '^[a-z0-9][a-z0-9.-]{0,62}$' OR kind = 'idle' AND id ~ '^idle:[0-9]{4}-[0-9]{2}$'),
    ADD CONSTRAINT kind_is_known CHECK (kind IN ('credit', 'correction', 'rerate', 'idle')),
    ALTER COLUMN subscription_uid SET NOT NULL,
    ALTER COLUMN subscription_version_id SET NOT NULL,
    DROP COLUMN account, DROP COLUMN account_uid, DROP COLUMN term_id, DROP COLUMN quantity;
ALTER TABLE statement_lines
    ALTER COLUMN subscription_uid SET NOT NULL,
    ALTER COLUMN subscription_version_id SET NOT NULL,
    DROP COLUMN namespace, DROP COLUMN term_id;
ALTER TABLE statements
    ADD CONSTRAINT no_account_has_a_statement CHECK (namespace <> ''),
    DROP COLUMN account, DROP COLUMN account_uid, DROP COLUMN bill_to;
ALTER TABLE statements DROP CONSTRAINT no_account_has_a_statement;
ALTER TABLE billing_periods DROP COLUMN contracts;

DROP TABLE subscription_sets, billing_accounts;
