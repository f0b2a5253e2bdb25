-- Earlier releases cannot verify a close in format 3, and its details could not be restored.
ALTER TABLE billing_periods ADD CONSTRAINT no_statement_has_details CHECK (format_version < 3);
ALTER TABLE billing_periods DROP CONSTRAINT no_statement_has_details, DROP COLUMN issuer_details, DROP COLUMN number_prefix;
ALTER TABLE statements DROP COLUMN details;
ALTER TABLE statement_lines
    DROP COLUMN service_from, DROP COLUMN service_to, DROP COLUMN quantity, DROP COLUMN unit_price, DROP COLUMN details;
