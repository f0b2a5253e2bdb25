SELECT d.*, coalesce(h.pricebook_id, 0) AS book_id, h.sum_per_unit
  FROM ({{meter_doubts}}
           AND hour >= @first_hour AND hour < @end_hour AND cause <> 'previous_hour') AS d
  JOIN custom_meter_hours AS h ON (h.cluster_id, h.meter, h.hour) = (@cluster_id, d.meter, d.hour)
 ORDER BY d.meter, d.hour, d.namespace, d.class, d.cause;
