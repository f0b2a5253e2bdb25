SELECT meter, hour, state, coalesce(doubt, '') AS doubt, coalesce(pricebook_id, 0) AS book_id, meter_version_id AS version_id, attempts,
       row_count, coalesce(last_error, '') AS last_error, updated_at
  FROM custom_meter_hours
 WHERE cluster_id = @cluster_id AND meter = ANY (@meters::text[]) AND hour >= @first_hour AND hour < @end_hour
 ORDER BY meter, hour;
