-- The final hours of Counters that have usage, the newest first.
SELECT h.meter, h.hour, h.row_count
  FROM custom_meter_hours AS h
  JOIN custom_meters AS m ON m.cluster_id = h.cluster_id AND m.id = h.meter_version_id
 WHERE h.cluster_id = @cluster_id AND h.hour >= @first_hour AND h.state = 'final' AND h.row_count > 0
   AND m.spec -> 'prometheus' ->> 'type' = 'Counter'
 ORDER BY h.hour DESC, h.meter;
