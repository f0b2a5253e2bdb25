DROP TABLE rerated_quantities;
ALTER TABLE reratings
    DROP COLUMN position, DROP COLUMN meters, DROP COLUMN first_hour, DROP COLUMN end_hour, DROP COLUMN covered, DROP COLUMN has_quantities;
ALTER TABLE billing_periods DROP COLUMN settlements, DROP COLUMN idle_awaited;
ALTER TABLE idle_hours DROP COLUMN rate_micros, DROP COLUMN own_prices;
