-- The hours of each given meter, from its first hour to @end_hour, that are not settled.
SELECT m.meter, m.version_id, h.hour, l.state, l.last_error, l.pricebook_id
  FROM unnest(@meters::text[], @version_ids::bigint[], @first_hours::timestamptz[]) AS m (meter, version_id, first_hour)
 CROSS JOIN generate_series(m.first_hour, @end_hour::timestamptz - interval '1 hour', interval '1 hour') AS h (hour)
  LEFT JOIN custom_meter_hours AS l ON l.cluster_id = @cluster_id AND l.meter = m.meter AND l.hour = h.hour
 WHERE {{hour_is_settled}} IS NOT TRUE
