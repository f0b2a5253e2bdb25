-- Each hour records the rules its allocations are billed by, so that final charges still verify after a rule changes.
-- The defaults are the rules of collectors that predate these columns.
ALTER TABLE allocation_hours
    ADD COLUMN name_matching SMALLINT NOT NULL DEFAULT 0,
    ADD COLUMN cpu_average TEXT COLLATE "C" NOT NULL DEFAULT 'lifetime',
    ADD CONSTRAINT name_matching_is_known CHECK (name_matching IN (0, 1)),
    ADD CONSTRAINT cpu_average_is_known CHECK (cpu_average IN ('lifetime', 'window'));
