SELECT u.hour, u.meter || coalesce('/' || nullif(u.class, ''), '') AS source, u.namespace, u.controller_kind, u.controller, u.pod,
       u.total, u.minutes, h.sum_per_unit, coalesce(h.pricebook_id, 0) AS book_id
  FROM custom_usage AS u
  JOIN custom_meter_hours AS h USING (cluster_id, meter, hour)
 WHERE u.cluster_id = @cluster_id AND u.meter = ANY (@meters::text[]) AND u.hour >= @first_hour AND u.hour < @end_hour
   AND (@namespaces::text[] IS NULL OR u.namespace = ANY (@namespaces::text[]));
