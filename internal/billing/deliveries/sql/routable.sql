-- The deliveries that follow the current destinations: those of the latest close, and of items with an open delivery.
{{rows}}
 WHERE d.cluster_id = @cluster_id AND d.channel = @channel
   AND (d.period = (SELECT max(period) FROM billing_periods WHERE cluster_id = @cluster_id)
        OR (d.period, d.number) IN (SELECT period, number FROM deliveries
                                     WHERE cluster_id = @cluster_id AND channel = @channel AND state IN ('pending', 'failed')))
 ORDER BY d.period, d.number, d.destination
