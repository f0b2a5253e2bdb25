-- Supersedes open deliveries and adds others, atomically. An empty destination leaves no record. An item that a user has
-- canceled since it was read gains nothing.
WITH changes AS (
    SELECT period, number, destination, added
      FROM unnest(@periods::timestamptz[], @numbers::text[], @destinations::text[], @added::boolean[])
        AS c (period, number, destination, added)
), still_open AS (
    SELECT period, number FROM deliveries
     WHERE cluster_id = @cluster_id AND channel = @channel AND state IN ('pending', 'failed')
       FOR UPDATE
), valid AS MATERIALIZED (
    SELECT period, number, destination, added FROM changes WHERE (period, number) IN (SELECT period, number FROM still_open)
), dropped AS (
    DELETE FROM deliveries AS d USING valid AS c
     WHERE d.cluster_id = @cluster_id AND d.channel = @channel AND (d.period, d.number, d.destination) = (c.period, c.number, c.destination)
       AND NOT c.added AND d.destination = ''
), superseded AS (
    UPDATE deliveries AS d SET state = 'superseded' FROM valid AS c
     WHERE d.cluster_id = @cluster_id AND d.channel = @channel AND (d.period, d.number, d.destination) = (c.period, c.number, c.destination)
       AND NOT c.added AND d.destination <> ''
)
INSERT INTO deliveries (cluster_id, period, channel, number, destination)
SELECT @cluster_id, period, @channel, number, destination FROM valid WHERE added
    ON CONFLICT ON CONSTRAINT deliveries_pkey DO UPDATE SET state = 'pending', error = ''
