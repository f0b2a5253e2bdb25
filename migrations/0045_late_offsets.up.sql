-- late_micros is the part of the amount that follows from late charges. Like them, it counts in period on a bill.
-- An amount is zero if that part and the rest cancel out, or if the row only records a re-rating.
ALTER TABLE adjustments
    ADD COLUMN late_micros BIGINT,
    DROP CONSTRAINT amount_not_zero,
    ADD CONSTRAINT amount_not_zero CHECK (amount_micros <> 0 OR late_micros IS NOT NULL OR kind = 'rerate');

CREATE INDEX adjustments_of_late_charges ON adjustments (cluster_id, period) WHERE late_micros IS NOT NULL;
