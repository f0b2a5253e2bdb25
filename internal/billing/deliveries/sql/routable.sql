-- The deliveries of the items that have an open one.
{{rows}}
 WHERE d.cluster_id = @cluster_id AND d.channel = @channel
   AND (d.period, d.number) IN (SELECT period, number FROM deliveries
                                 WHERE cluster_id = @cluster_id AND channel = @channel AND state IN ('pending', 'failed'))
 ORDER BY d.period, d.number, d.destination
