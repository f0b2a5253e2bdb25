UPDATE allocation_hours SET doubt = 'no_usage' WHERE doubt = 'no_requests';

ALTER TABLE allocation_hours
    DROP CONSTRAINT doubt_is_known,
    ADD CONSTRAINT doubt_is_known CHECK (doubt IN ('no_items', 'no_usage', 'missed', 'late'));

ALTER TABLE usage_claims DROP COLUMN unbilled;
