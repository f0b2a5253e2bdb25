-- The usage sources of a run. Unset fields are NULL. A source's name is stored in controller or pod, whichever it matches.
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
