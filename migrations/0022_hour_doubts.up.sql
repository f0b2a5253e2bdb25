-- Records why the usage billed for an hour may be incomplete. States are unchanged, so earlier collectors keep working.
ALTER TABLE allocation_hours
    ADD COLUMN idle_gpu_rows BIGINT NOT NULL DEFAULT 0,
    ADD COLUMN dropped_gpu_rows BIGINT NOT NULL DEFAULT 0,
    ADD COLUMN doubt TEXT COLLATE "C",
    ADD CONSTRAINT gpu_rows_not_negative CHECK (idle_gpu_rows >= 0 AND dropped_gpu_rows >= 0),
    ADD CONSTRAINT doubt_is_known CHECK (doubt IN ('no_items', 'no_usage', 'missed', 'late'));
