SELECT meter,
       count(DISTINCT (hour, namespace)) FILTER (WHERE held AND cause NOT IN ('unconfirmed', 'previous_hour')) AS held,
       count(DISTINCT (hour, namespace)) FILTER (WHERE NOT held) AS expired
  FROM custom_doubts
 WHERE cluster_id = @cluster_id AND hour >= @first_hour AND NOT all_namespaces
 GROUP BY meter;
