-- The optional lifecycle rules that each cluster's controller runs with, so that the preview of a deletion applies the
-- same ones.
CREATE TABLE controller_rules (
    updated_at                  TIMESTAMPTZ NOT NULL,
    enforce_allow_override      BOOLEAN NOT NULL,
    detect_parent_cycles        BOOLEAN NOT NULL,
    target_same_namespace_only  BOOLEAN NOT NULL,
    cluster_id                  TEXT COLLATE "C" NOT NULL,
    target_kinds                TEXT[] NOT NULL, -- As apiVersion/Kind. Empty permits all.

    CONSTRAINT controller_rules_pkey PRIMARY KEY (cluster_id),
    CONSTRAINT cluster_is_named CHECK (cluster_id <> '')
);
