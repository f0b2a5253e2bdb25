-- A series counts as selected if a Subscription that is charged for its meter selects it in any minute of the hour.
{{custom_sources}}
SELECT meter, hour, CASE WHEN nameless THEN 'NoNamespace' ELSE 'NoSubscription' END AS reason,
       total / sum_per_unit AS quantity, namespace
  FROM ({{custom_matches}}, selected AS (
            SELECT DISTINCT row
              FROM matches
              JOIN usage_periods AS l USING (subscription)
              JOIN measured USING (row)
             WHERE meter = ANY (l.meters) AND active_from < began + 3600 AND active_to >= began + 60)
        SELECT meter, hour, namespace = '' AS nameless, sum(total) AS total, min(namespace) AS namespace
          FROM measured AS m
         WHERE total > 0 AND NOT EXISTS (SELECT FROM selected WHERE selected.row = m.row)
           AND NOT EXISTS (SELECT FROM unnest(@pooled_months::timestamptz[], @pooled_namespaces::text[]) AS p (month, namespace)
                            WHERE p.month = date_trunc('month', m.hour, 'UTC') AND p.namespace = m.namespace)
         GROUP BY 1, 2, 3) AS unselected
  JOIN (SELECT meter, hour, sum_per_unit
          FROM custom_meter_hours
         WHERE cluster_id = @cluster_id AND meter = ANY (@meters::text[]) AND hour >= @first_hour AND hour < @end_hour
       ) AS h USING (meter, hour)
 ORDER BY meter, hour;
