-- The series of a Subscription, hour and source are added up if it was active throughout the hour. Otherwise the caller
-- needs their minutes, and only equal ones are combined.
{{custom_sources}}
SELECT subscription AS subscription_index, hour, meter || coalesce('/' || nullif(class, ''), '') AS source,
       coalesce(h.pricebook_id, 0) AS book_id, h.sum_per_unit, total, coalesce(minutes, '') AS minutes, copies
  FROM ({{custom_matches}}
        SELECT subscription, hour, meter, class, part.minutes,
               CASE WHEN part.minutes IS NULL THEN sum(total) ELSE min(total) END AS total,
               CASE WHEN part.minutes IS NULL THEN 1 ELSE count(*) END AS copies
          FROM (SELECT DISTINCT subscription, row FROM matches) AS matched
          JOIN usage_periods AS l USING (subscription)
          JOIN measured AS m USING (row)
         CROSS JOIN LATERAL (SELECT CASE WHEN active_from > began OR active_to < began + 3600 THEN m.minutes END) AS part (minutes)
         WHERE meter = ANY (l.meters) AND active_to > began
         GROUP BY subscription, hour, meter, class, part.minutes) AS selected
  JOIN (SELECT meter, hour, pricebook_id, sum_per_unit
          FROM custom_meter_hours
         WHERE cluster_id = @cluster_id AND meter = ANY (@meters::text[]) AND hour >= @first_hour AND hour < @end_hour
       ) AS h USING (meter, hour)
 ORDER BY subscription, hour, source;
