-- LATERAL reads each hour through the index, whereas a join planned from stale statistics may read the month for each.
SELECT u.namespace, u.class, max(u.total / h.sum_per_unit) AS quantity
  FROM custom_meter_hours AS h
 CROSS JOIN LATERAL (SELECT namespace, class, sum(total) AS total
                       FROM custom_usage
                      WHERE cluster_id = @cluster_id AND meter = @meter AND hour = h.hour AND total > 0
                        AND (@namespaces::text[] IS NULL OR namespace = ANY (@namespaces::text[]))
                      GROUP BY namespace, class) AS u
 WHERE h.cluster_id = @cluster_id AND h.meter = @meter AND h.hour >= @first_hour AND h.hour < @end_hour
 GROUP BY u.namespace, u.class;
