DROP FUNCTION finops_refuse_collector_without_holds CASCADE;

CREATE OR REPLACE FUNCTION finops_keep_settled_usage() RETURNS trigger
    LANGUAGE plpgsql
    SET search_path = pg_catalog, pg_temp
AS $$
DECLARE
    settled BOOLEAN;
BEGIN
    EXECUTE format('SELECT EXISTS (SELECT FROM (SELECT DISTINCT cluster_id, meter, hour FROM changed) AS c'
        ' JOIN %I.custom_meter_hours AS h USING (cluster_id, meter, hour)'
        ' WHERE h.state IN (''final'', ''empty'') OR h.doubt = ''missed'')', TG_TABLE_SCHEMA) INTO settled;
    IF settled THEN
        RAISE EXCEPTION '% of % refused: the usage of a settled hour is history', TG_OP, TG_TABLE_NAME
            USING ERRCODE = 'restrict_violation', SCHEMA = TG_TABLE_SCHEMA, TABLE = TG_TABLE_NAME, CONSTRAINT = TG_NAME;
    END IF;
    RETURN NULL;
END
$$;

DROP TABLE custom_doubts;
