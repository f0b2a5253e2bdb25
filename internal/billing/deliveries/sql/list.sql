{{rows}}
 WHERE d.cluster_id = @cluster_id AND (@destination::text = '' OR d.destination = @destination)
   AND (NOT @open OR d.state IN ('pending', 'failed')) AND
{{filter}}
 ORDER BY d.period, s.serial, d.channel, d.destination
