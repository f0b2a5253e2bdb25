SELECT meter, hour
  FROM custom_meter_hours AS l
 WHERE cluster_id = @cluster_id AND meter = ANY (@meters::text[]) AND hour >= @first_hour AND hour < @end_hour
   AND row_count > 0 AND {{hour_is_settled}}
   AND NOT EXISTS (SELECT FROM custom_doubts AS d WHERE (d.cluster_id, d.meter, d.hour) = (l.cluster_id, l.meter, l.hour) AND d.held)
   AND NOT EXISTS (SELECT FROM custom_unbilled AS u
                    WHERE (u.cluster_id, u.meter, u.hour, u.reason) = (l.cluster_id, l.meter, l.hour, 'NoSubscription'))
 ORDER BY hour, meter;
