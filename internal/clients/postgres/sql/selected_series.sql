-- The series of a Subscription, hour and source are added up if it was active throughout the hour. Otherwise the caller
-- needs their minutes, and only equal ones are combined.
{{custom_sources}}
SELECT subscription AS subscription_index, hour, meter || coalesce('/' || nullif(class, ''), '') AS source,
       coalesce(h.pricebook_id, 0) AS book_id, h.sum_per_unit, total, coalesce(minutes, '') AS minutes, copies
  FROM ({{custom_matches}}
        SELECT subscription, hour, meter, class,
{{series_sums}}
         GROUP BY subscription, hour, meter, class, part.minutes) AS selected
  JOIN (SELECT meter, hour, pricebook_id, sum_per_unit
          FROM custom_meter_hours
         WHERE cluster_id = @cluster_id AND meter = ANY (@meters::text[]) AND hour >= @first_hour AND hour < @end_hour
       ) AS h USING (meter, hour)
 ORDER BY subscription, hour, source;
