-- The totals that statement format 1 divided: those of all hours with measured usage. An hour can be measured under two
-- aggregations.
WITH measured AS (
    SELECT hour, meter, max(measured) AS quantity
      FROM usage_claims
     WHERE cluster_id = @cluster_id AND hour >= @from AND hour < @to AND meter = ANY (@meters::text[])
     GROUP BY hour, meter
), totals AS (
    SELECT meter, sum(quantity) AS quantity FROM measured GROUP BY meter
)
SELECT meter, i.currency, sum(i.amount_micros)::bigint AS idle, totals.quantity AS measured
  FROM measured AS m
  JOIN totals USING (meter)
  JOIN idle_hours AS i USING (hour, meter)
 WHERE i.cluster_id = @cluster_id AND i.currency IS NOT NULL
 GROUP BY meter, i.currency, totals.quantity;
