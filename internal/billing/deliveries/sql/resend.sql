-- Reopens the selected deliveries. With a channel, it also queues the items that never had one there.
WITH reopened AS (
    UPDATE deliveries AS d SET state = 'pending', error = '', failures = 0, unconfirmed = 0, resends = resends + (state = 'delivered')::int
     WHERE cluster_id = @cluster_id AND (@destination::text = '' OR destination = @destination) AND state <> 'superseded' AND
{{filter}}
    RETURNING 1
), queued AS (
    INSERT INTO deliveries (cluster_id, period, channel, number)
    SELECT @cluster_id, period, channel, number
      FROM (
{{items}}
      ) AS d
     WHERE @channel <> '' AND @destination = '' AND
{{filter}}
       AND NOT EXISTS (SELECT FROM deliveries AS e
                        WHERE e.cluster_id = @cluster_id AND (e.period, e.channel, e.number) = (d.period, d.channel, d.number))
        ON CONFLICT DO NOTHING
    RETURNING 1
)
SELECT (SELECT count(*) FROM reopened) + (SELECT count(*) FROM queued)
