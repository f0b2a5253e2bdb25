-- One row per Subscription object that was restored under a new uid. Versions, charges and watermarks stay keyed by the
-- original uid, so the primary key of subscription_charges rules out billing an hour twice.
CREATE TABLE subscription_restores (
    id            BIGINT GENERATED ALWAYS AS IDENTITY, -- Orders the restores of one Subscription.
    restored_at   TIMESTAMPTZ NOT NULL,
    completed_at  TIMESTAMPTZ, -- When every gate first passed after the restore.
    activated_at  TIMESTAMPTZ, -- The object's status.activatedAt, which a later backup carries. It is never billed from.
    uid           UUID NOT NULL,
    original_uid  UUID NOT NULL,
    cluster_id    TEXT COLLATE "C" NOT NULL,

    CONSTRAINT subscription_restores_pkey PRIMARY KEY (cluster_id, uid),
    CONSTRAINT cluster_is_named CHECK (cluster_id <> ''),
    CONSTRAINT restored_uid_is_new CHECK (uid <> original_uid)
);

CREATE INDEX subscription_restores_by_original ON subscription_restores (cluster_id, original_uid, id);
