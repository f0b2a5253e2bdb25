SELECT h.meter, h.hour, coalesce(h.pricebook_id, 0) AS book_id, NOT m.spec ? 'prometheus' AS declared
  FROM custom_meter_hours AS h
  JOIN custom_meters AS m ON m.cluster_id = h.cluster_id AND m.id = h.meter_version_id
 WHERE h.cluster_id = @cluster_id AND h.meter = ANY (@meters::text[]) AND h.hour >= @first_hour AND h.hour < @end_hour;
