-- What a statement prints besides its amounts. The close stores it, because its sources can change or be dropped by
-- retention. All columns are NULL for earlier closes.
ALTER TABLE billing_periods
    ADD COLUMN issuer_details JSONB,
    ADD COLUMN number_prefix TEXT COLLATE "C";

-- The tenant, the custom meters' names and units, and the prepaid credit left.
ALTER TABLE statements ADD COLUMN details JSONB;

-- Most lines are charges at one price, which takes less space in columns. details has several prices, a fee's period
-- and the figures of a contract.
ALTER TABLE statement_lines
    ADD COLUMN service_from TIMESTAMPTZ,
    ADD COLUMN service_to TIMESTAMPTZ, -- Exclusive.
    ADD COLUMN quantity NUMERIC,
    ADD COLUMN unit_price NUMERIC, -- In currency units.
    ADD COLUMN details JSONB;
