SELECT meter, hour, state, coalesce(doubt, '') AS doubt, coalesce(pricebook_id, 0) AS book_id, meter_version_id AS version_id, attempts,
       row_count, coalesce(last_error, '') AS last_error, updated_at,
       coalesce(d.held, false) AS held, d.held IS NOT NULL AS doubted
  FROM custom_meter_hours
  LEFT JOIN (SELECT meter, hour, bool_or(held) AS held
               FROM custom_doubts
              WHERE cluster_id = @cluster_id AND meter = ANY (@meters::text[]) AND hour >= @first_hour AND hour < @end_hour
              GROUP BY meter, hour) AS d USING (meter, hour)
 WHERE cluster_id = @cluster_id AND meter = ANY (@meters::text[]) AND hour >= @first_hour AND hour < @end_hour
 ORDER BY meter, hour;
