-- This fails if an amount is zero: earlier releases would list such a row as an adjustment.
ALTER TABLE adjustments
    DROP CONSTRAINT amount_not_zero,
    ADD CONSTRAINT amount_not_zero CHECK (amount_micros <> 0),
    DROP COLUMN late_micros;
