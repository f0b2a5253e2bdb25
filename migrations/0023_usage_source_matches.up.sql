-- Whether a usage source has ever matched an allocation. A row is written when a charge run first checks the source and
-- once more when it matches. It drives a warning only; no charge depends on it.
CREATE TABLE usage_source_matches (
    first_hour        TIMESTAMPTZ NOT NULL,
    subscription_uid  UUID NOT NULL,
    matched           BOOLEAN NOT NULL,
    cluster_id        TEXT COLLATE "C" NOT NULL,
    source_hash       BYTEA NOT NULL,

    CONSTRAINT usage_source_matches_pkey PRIMARY KEY (cluster_id, subscription_uid, source_hash),
    CONSTRAINT cluster_is_named CHECK (cluster_id <> '')
);
