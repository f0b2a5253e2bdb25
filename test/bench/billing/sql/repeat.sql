-- Fills January's partition of a table by running an INSERT for each day, with $1 as the time since the first day.
--
-- Loading skips what only affects writes: the WAL, checks and foreign keys.
-- The indexes are rebuilt from their definitions.
CREATE PROCEDURE repeat_daily(target REGCLASS, insert_day TEXT)
SET maintenance_work_mem = '256MB'
SET synchronize_seqscans = off -- Keeps the order of the rows.
LANGUAGE plpgsql AS $$
DECLARE
    statement TEXT;
    indexes   TEXT[] := ARRAY(SELECT replace(pg_get_indexdef(indexrelid), ' ON ONLY ', ' ON ') FROM pg_index WHERE indrelid = target);
BEGIN
    FOR statement IN
        SELECT format('ALTER TABLE %s DROP CONSTRAINT %I', target, conname)
          FROM pg_constraint WHERE conrelid = target AND contype IN ('c', 'f', 'p')
         UNION ALL
        SELECT format('DROP INDEX %s', indexrelid::regclass) FROM pg_index WHERE indrelid = target AND NOT indisprimary
    LOOP
        EXECUTE statement;
    END LOOP;
    EXECUTE format('ALTER TABLE %s_2026_01 SET UNLOGGED, SET (autovacuum_enabled = false)', target);
    FOR day IN 0..30 LOOP
        EXECUTE insert_day USING day * interval '24 hours';
    END LOOP;
    FOREACH statement IN ARRAY indexes LOOP
        EXECUTE statement;
    END LOOP;
END $$;
