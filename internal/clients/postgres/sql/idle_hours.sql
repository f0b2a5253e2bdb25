-- The hours whose idle cost and usage are both known, with scaled quantities. An hour can be measured under two
-- aggregations. Earlier charge collectors recorded no reasons, and missed usage whose Offering lacks the meter.
WITH measured AS (
    SELECT DISTINCT ON (hour, meter) hour, meter, measured,
           CASE WHEN unbilled IS NULL THEN unclaimed + unrated
                ELSE (SELECT coalesce(sum(leak.quantity), 0)
                        FROM jsonb_to_recordset(unbilled) AS leak (reason text, quantity numeric)
                       WHERE leak.reason <> 'BilledTwice') END AS unbilled
      FROM usage_claims
     WHERE cluster_id = @cluster_id AND hour >= @from AND hour < @to AND meter = ANY (@meters::text[])
     ORDER BY hour, meter, measured DESC
), billed AS MATERIALIZED (
    SELECT window_start AS hour, charge_source AS meter, sum(quantity) AS quantity
      FROM subscription_charges
     WHERE cluster_id = @cluster_id AND window_start >= @from AND window_start < @to AND finalized AND charge_source = ANY (@meters::text[])
     GROUP BY 1, 2
)
SELECT hour AS start, meter, i.amount_micros AS cost, i.currency, i.rate_micros AS rate, i.own_prices,
       trunc(m.measured * 1e12) AS measured, trunc(m.unbilled * 1e12) AS unbilled, trunc(b.quantity * 1e12) AS billed
  FROM idle_hours AS i
  JOIN measured AS m USING (hour, meter)
  LEFT JOIN billed AS b USING (hour, meter)
 WHERE i.cluster_id = @cluster_id AND i.hour >= @from AND i.hour < @to AND i.amount_micros IS NOT NULL
 ORDER BY hour, meter;
