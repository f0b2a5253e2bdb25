-- Only hours with measured usage count. The others had no metered Subscription, and sharing their idle cost without
-- their usage would charge it to those of the remaining hours. An hour can be measured under two aggregations.
WITH measured AS (
    SELECT hour, meter, max(measured) AS quantity
      FROM usage_claims
     WHERE cluster_id = @cluster_id AND hour >= @from AND hour < @to AND meter = ANY (@meters::text[])
     GROUP BY hour, meter
), totals AS (
    SELECT meter, sum(quantity) AS quantity FROM measured GROUP BY meter
)
SELECT meter, coalesce(i.currency, '') AS currency, coalesce(sum(i.amount_micros), 0)::bigint AS idle, totals.quantity AS measured,
       array_agg(m.hour ORDER BY m.hour) FILTER (WHERE i.currency IS NULL) AS missing
  FROM measured AS m
  JOIN totals USING (meter)
  LEFT JOIN (SELECT hour, meter, currency, amount_micros FROM idle_hours WHERE cluster_id = @cluster_id) AS i USING (hour, meter)
 GROUP BY meter, i.currency, totals.quantity
 ORDER BY 1, 2;
