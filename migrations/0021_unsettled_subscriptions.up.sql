-- The Subscriptions that were activated and are not released yet. A charge run compares them with the cluster, at a cost
-- that does not depend on how many were released in the past.
CREATE TABLE unsettled_subscriptions (
    last_seen_at  TIMESTAMPTZ, -- When the controller last saw the object. Charge runs leave that in the rows they write.
    uid           UUID NOT NULL,
    cluster_id    TEXT COLLATE "C" NOT NULL,

    CONSTRAINT unsettled_subscriptions_pkey PRIMARY KEY (cluster_id, uid),
    CONSTRAINT cluster_is_named CHECK (cluster_id <> '')
);

-- The Subscriptions whose object disappeared before it was released. A row stays after the settlement, and is deleted if
-- the object is restored before.
CREATE TABLE missing_subscriptions (
    missing_since  TIMESTAMPTZ NOT NULL, -- When a run first noticed it.
    uid            UUID NOT NULL,
    superseded_by  UUID, -- The record that is billed for the rest of its last period, so that it has no closing tick.
    cluster_id     TEXT COLLATE "C" NOT NULL,

    CONSTRAINT missing_subscriptions_pkey PRIMARY KEY (cluster_id, uid),
    CONSTRAINT cluster_is_named CHECK (cluster_id <> '')
);

-- A trigger also covers the writes of the previous release during an upgrade. It runs as the owner because the role of
-- those collectors may have no privileges on the new table.
CREATE FUNCTION finops_track_unsettled() RETURNS trigger
    LANGUAGE plpgsql
    SECURITY DEFINER
    SET enable_seqscan = off -- The plans are cached, possibly while the tables are still empty.
AS $$
BEGIN
    IF NEW.deleted_at IS NULL THEN
        INSERT INTO unsettled_subscriptions (cluster_id, uid) VALUES (NEW.cluster_id, NEW.uid) ON CONFLICT DO NOTHING;
    ELSE
        DELETE FROM unsettled_subscriptions WHERE cluster_id = NEW.cluster_id AND uid = NEW.uid;
    END IF;
    RETURN NULL;
END
$$;

DO $$
BEGIN
    EXECUTE format('ALTER FUNCTION finops_track_unsettled() SET search_path = %I, pg_temp', current_schema());
END
$$;

REVOKE ALL ON FUNCTION finops_track_unsettled() FROM PUBLIC;

-- Creating the trigger blocks writers until the commit, so the INSERT below misses nothing.
CREATE TRIGGER unsettled_subscriptions_are_tracked
    AFTER INSERT OR UPDATE OF deleted_at ON subscriptions
    FOR EACH ROW WHEN (NEW.activated_at IS NOT NULL)
    EXECUTE FUNCTION finops_track_unsettled();

INSERT INTO unsettled_subscriptions (cluster_id, uid)
SELECT cluster_id, uid
  FROM subscriptions
 GROUP BY cluster_id, uid
HAVING count(activated_at) > 0 AND count(deleted_at) = 0;
