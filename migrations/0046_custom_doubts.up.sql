-- Why a namespace may have used more of a custom meter in a settled hour than custom_usage has. While a doubt is held, the
-- namespace's rows can still be replaced and its charges stay provisional.
CREATE TABLE custom_doubts (
    hour             TIMESTAMPTZ NOT NULL,
    since            TIMESTAMPTZ NOT NULL,
    unknown_minutes  INTEGER NOT NULL DEFAULT 0, -- For how long the usage is unknown, beyond at_stake.
    all_namespaces   BOOLEAN NOT NULL DEFAULT false,
    held             BOOLEAN NOT NULL DEFAULT false,
    cluster_id       TEXT COLLATE "C" NOT NULL,
    meter            TEXT COLLATE "C" NOT NULL,
    namespace        TEXT COLLATE "C" NOT NULL,
    class            TEXT COLLATE "C" NOT NULL DEFAULT '',
    cause            TEXT COLLATE "C" NOT NULL,
    at_stake         NUMERIC NOT NULL DEFAULT 0, -- In the unit of custom_usage.total.
    detail           TEXT NOT NULL DEFAULT '',

    CONSTRAINT custom_doubts_pkey PRIMARY KEY (cluster_id, hour, meter, namespace, class, cause, all_namespaces),
    CONSTRAINT stake_is_a_quantity CHECK (at_stake >= 0 AND at_stake < 'Infinity' AND unknown_minutes >= 0),
    CONSTRAINT hold_names_a_namespace CHECK (NOT (held AND all_namespaces))
);

CREATE INDEX custom_doubts_held ON custom_doubts (cluster_id, meter, hour, namespace) WHERE held;

CREATE OR REPLACE FUNCTION finops_keep_settled_usage() RETURNS trigger
    LANGUAGE plpgsql
    SET search_path = pg_catalog, pg_temp
AS $$
DECLARE
    settled BOOLEAN;
BEGIN
    EXECUTE format('SELECT EXISTS (SELECT FROM (SELECT DISTINCT cluster_id, meter, hour, namespace FROM changed) AS c'
        ' JOIN %1$I.custom_meter_hours AS h USING (cluster_id, meter, hour)'
        ' WHERE (h.state IN (''final'', ''empty'') OR h.doubt = ''missed'')'
        ' AND NOT EXISTS (SELECT FROM %1$I.custom_doubts AS d'
        ' WHERE d.held AND (d.cluster_id, d.meter, d.hour, d.namespace) = (c.cluster_id, c.meter, c.hour, c.namespace)))',
        TG_TABLE_SCHEMA) INTO settled;
    IF settled THEN
        RAISE EXCEPTION '% of % refused: the usage of a settled hour is history', TG_OP, TG_TABLE_NAME
            USING ERRCODE = 'restrict_violation', SCHEMA = TG_TABLE_SCHEMA, TABLE = TG_TABLE_NAME, CONSTRAINT = TG_NAME;
    END IF;
    RETURN NULL;
END
$$;

-- An earlier charge collector would finalize usage that can still change. It is recognized by its staging table, which
-- lists the watermarks that its transaction is about to write.
CREATE FUNCTION finops_refuse_collector_without_holds() RETURNS TRIGGER
    LANGUAGE plpgsql
AS $$
DECLARE
    staged CONSTANT REGCLASS := to_regclass('pg_temp.staged_windows');
    held   TEXT;
BEGIN
    IF staged IS NULL OR EXISTS (SELECT FROM pg_attribute WHERE attrelid = staged AND attname = 'respects_holds') THEN
        RETURN NULL;
    END IF;
    IF NOT EXISTS (SELECT FROM custom_doubts AS d WHERE d.held) THEN
        RETURN NULL;
    END IF;
    SELECT d.meter INTO held
      FROM pg_temp.staged_windows AS w
      JOIN subscriptions AS s ON s.uid = w.subscription_uid
      JOIN offerings AS o ON (o.cluster_id, o.namespace, o.name) = (s.cluster_id, s.offering_namespace, s.offering_name)
      JOIN custom_doubts AS d ON d.cluster_id = s.cluster_id AND d.held AND d.hour BETWEEN w.first_window AND w.finalized_through
     WHERE o.spec #> '{pricing,customMeters}' @> jsonb_build_array(jsonb_build_object('name', d.meter))
     LIMIT 1;
    IF FOUND THEN
        RAISE EXCEPTION 'this collector is too old for the held usage of CustomMeter %; run the image of the current release', held
            USING ERRCODE = 'feature_not_supported';
    END IF;
    RETURN NULL;
END
$$;

CREATE TRIGGER collector_respects_holds BEFORE INSERT ON subscription_watermarks
    FOR EACH STATEMENT EXECUTE FUNCTION finops_refuse_collector_without_holds();
