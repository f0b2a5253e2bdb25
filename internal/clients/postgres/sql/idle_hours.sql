-- The hours whose idle cost and usage are both known, with scaled quantities. An hour can be measured under two
-- aggregations. Earlier charge collectors recorded no reasons, and missed usage whose Offering lacks the meter.
WITH measured AS (
    SELECT DISTINCT ON (hour, meter) hour, meter, counted_at, measured, coalesce(leaks.unbilled, unclaimed + unrated) AS unbilled,
           coalesce(leaks.unselected, unclaimed) AS unselected
      FROM usage_claims AS c
      LEFT JOIN LATERAL (SELECT coalesce(sum(leak.quantity) FILTER (WHERE leak.reason <> 'BilledTwice'), 0) AS unbilled,
                                coalesce(sum(leak.quantity) FILTER (WHERE leak.reason = 'NoSubscription'), 0) AS unselected
                           FROM jsonb_to_recordset(c.unbilled) AS leak (reason text, quantity numeric)) AS leaks ON c.unbilled IS NOT NULL
     WHERE cluster_id = @cluster_id AND hour >= @from AND hour < @to AND meter = ANY (@meters::text[])
     ORDER BY hour, meter, measured DESC
), charged AS MATERIALIZED (
    SELECT window_start AS hour, charge_source AS meter, created_at, sum(quantity) AS quantity
      FROM subscription_charges
     WHERE cluster_id = @cluster_id AND window_start >= @from AND window_start < @to AND finalized AND charge_source = ANY (@meters::text[])
     GROUP BY 1, 2, 3
), quantities AS (
    -- Usage that was charged only after its hour was counted, as after a restore, is no longer unbilled.
    SELECT hour, meter, m.measured, sum(c.quantity) AS billed,
           m.unbilled - least(m.unselected, coalesce(sum(c.quantity) FILTER (WHERE c.created_at > m.counted_at), 0)) AS unbilled
      FROM measured AS m
      LEFT JOIN charged AS c USING (hour, meter)
     GROUP BY hour, meter, m.measured, m.unbilled, m.unselected
)
SELECT hour AS start, meter, i.amount_micros AS cost, i.currency, i.rate_micros AS rate, i.own_prices,
       trunc(q.measured * 1e12) AS measured, trunc(q.unbilled * 1e12) AS unbilled, trunc(q.billed * 1e12) AS billed
  FROM idle_hours AS i
  JOIN quantities AS q USING (hour, meter)
 WHERE i.cluster_id = @cluster_id AND i.hour >= @from AND i.hour < @to AND i.amount_micros IS NOT NULL
 ORDER BY hour, meter;
