-- Like selected_series.sql, but by workload, and limited to a SourceFilter.
{{custom_sources}}, custom_usage AS NOT MATERIALIZED (
    SELECT *
      FROM custom_usage
     WHERE
{{passes_filter}}
)
SELECT subscription AS subscription_index, hour, meter || coalesce('/' || nullif(class, ''), '') AS source,
       namespace, kind AS controller_kind, controller, pod,
       coalesce(h.pricebook_id, 0) AS book_id, h.sum_per_unit, total, coalesce(minutes, '') AS minutes, copies
  FROM ({{custom_matches}}
        SELECT subscription, hour, meter, class, namespace, kind, controller, CASE WHEN controller = '' THEN pod ELSE '' END AS pod,
{{series_sums}}
         GROUP BY 1, 2, 3, 4, 5, 6, 7, 8, part.minutes) AS selected
  JOIN (SELECT meter, hour, pricebook_id, sum_per_unit
          FROM custom_meter_hours
         WHERE cluster_id = @cluster_id AND meter = ANY (@meters::text[]) AND hour >= @first_hour AND hour < @end_hour
       ) AS h USING (meter, hour)
