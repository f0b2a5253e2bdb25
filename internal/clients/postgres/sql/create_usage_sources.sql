-- What a run charges usage for, for as long as its session lasts. Unset fields of a source are NULL; a name stands in
-- the column it is compared with.
CREATE TEMPORARY TABLE usage_sources (
    subscription   INTEGER NOT NULL,
    ordinal        INTEGER NOT NULL, -- Index in spec.usageSources.
    uid            UUID NOT NULL,
    first_window   TIMESTAMPTZ NOT NULL,
    end_window     TIMESTAMPTZ NOT NULL,
    source_hash    BYTEA NOT NULL,   -- Identifies the source across edits of the list.
    namespace      TEXT COLLATE "C",
    kind           TEXT COLLATE "C",
    controller     TEXT COLLATE "C",
    pod            TEXT COLLATE "C"
);
