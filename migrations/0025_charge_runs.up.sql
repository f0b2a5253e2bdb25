-- The hour in progress of each cluster's latest charge run, written before the run lists Subscriptions. The controller
-- deactivates nothing before it, so a slow clock cannot end a Subscription in an hour that is being finalized.
CREATE TABLE charge_runs (
    hour        TIMESTAMPTZ NOT NULL,
    cluster_id  TEXT COLLATE "C" NOT NULL,

    CONSTRAINT charge_runs_pkey PRIMARY KEY (cluster_id),
    CONSTRAINT cluster_is_named CHECK (cluster_id <> '')
);
