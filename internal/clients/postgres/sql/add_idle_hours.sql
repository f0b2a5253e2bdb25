-- An hour with a doubt is left out: without pod metrics, OpenCost reports the whole cost of the nodes as idle.
INSERT INTO idle_hours (cluster_id, hour, meter, updated_at)
SELECT cluster_id, hour, meter, @at
  FROM allocation_hours AS l
 CROSS JOIN unnest(@meters::text[]) AS meter
 WHERE cluster_id = @cluster_id AND aggregation = @aggregation AND hour >= @oldest AND state = 'final' AND doubt IS NULL
   AND NOT EXISTS (SELECT FROM idle_hours AS i WHERE i.cluster_id = l.cluster_id AND i.hour = l.hour)
 ORDER BY hour, meter
ON CONFLICT DO NOTHING;
