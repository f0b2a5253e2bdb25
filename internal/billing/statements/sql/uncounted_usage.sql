-- What the counters of each custom meter may have counted beyond their stored usage in a month, in the meter's unit.
SELECT h.meter, coalesce(m.spec ->> 'unit', '') AS unit, count(*) AS hours, min(h.hour) AS first,
       trim_scale(round(sum(h.uncounted / h.sum_per_unit), 9))::text AS quantity
  FROM custom_meter_hours AS h
  JOIN custom_meters AS m ON (m.cluster_id, m.id) = (h.cluster_id, h.meter_version_id)
 WHERE h.cluster_id = @cluster_id AND h.hour >= @first AND h.hour < @end AND h.uncounted > 0
 GROUP BY 1, 2
 ORDER BY 1, 2
