-- During an upgrade, an older charge collector can finalize an hour that a newer allocation collector stored. It ignores
-- the hour's rules, so they are reset to the ones it used; otherwise its charges would not verify. Every charge collector
-- writes usage_claims together with an hour's first final charges, and older ones leave this column false.
ALTER TABLE usage_claims ADD COLUMN rules_applied BOOLEAN NOT NULL DEFAULT false;

CREATE FUNCTION finops_reset_hour_rules() RETURNS trigger
    LANGUAGE plpgsql
    SET search_path = pg_catalog, pg_temp
AS $$
BEGIN
    EXECUTE format(
        'UPDATE %I.allocation_hours SET cpu_average = DEFAULT, name_matching = DEFAULT
          WHERE cluster_id = $1 AND aggregation = $2 AND hour = $3 AND name_matching <> 0', TG_TABLE_SCHEMA)
      USING NEW.cluster_id, NEW.aggregation, NEW.hour;
    RETURN NULL;
END
$$;

CREATE TRIGGER reset_hour_rules
    AFTER INSERT ON usage_claims
    FOR EACH ROW WHEN (NOT NEW.rules_applied)
    EXECUTE FUNCTION finops_reset_hour_rules();
