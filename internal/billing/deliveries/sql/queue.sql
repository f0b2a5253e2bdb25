-- Queues the months that were closed since the last call, and returns them. It is one statement, so a crash loses none.
WITH months AS (
    SELECT b.period
      FROM billing_periods AS b
      JOIN month_close_progress AS p USING (cluster_id)
     WHERE cluster_id = @cluster_id AND b.period >= greatest(p.queued_until, p.first_month)
), queued AS (
    INSERT INTO deliveries (cluster_id, period, channel, number)
    SELECT @cluster_id, period, channel, number
      FROM (
{{items}}
      ) AS i
      JOIN months USING (period)
     WHERE channel = ANY (@channels)
       AND NOT EXISTS (SELECT FROM deliveries AS d
                        WHERE d.cluster_id = @cluster_id AND (d.period, d.channel, d.number) = (i.period, i.channel, i.number))
        ON CONFLICT DO NOTHING
), advanced AS (
    UPDATE month_close_progress
       SET queued_until = (SELECT (max(period) AT TIME ZONE 'UTC' + interval '1 month') AT TIME ZONE 'UTC' FROM months)
     WHERE cluster_id = @cluster_id AND EXISTS (SELECT FROM months)
)
SELECT period FROM months ORDER BY period
