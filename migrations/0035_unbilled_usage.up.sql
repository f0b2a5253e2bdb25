-- What an hour's usage lacks in charges, or has twice, by reason and PriceBook. Earlier charge collectors leave it NULL.
ALTER TABLE usage_claims ADD COLUMN unbilled JSONB;

-- An hour whose resource requests were lost is incomplete too.
ALTER TABLE allocation_hours
    DROP CONSTRAINT doubt_is_known,
    ADD CONSTRAINT doubt_is_known CHECK (doubt IN ('no_items', 'no_usage', 'no_requests', 'missed', 'late'));
