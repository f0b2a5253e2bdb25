-- The charges of a month in one scan. The uid is joined afterwards: grouping by it too inflates the planner's estimate
-- of the groups, which rules out parallel aggregation.
SELECT v.uid::text, c.subscription_version_id AS version_id, c.charge_source AS meter, coalesce(c.currency, '') AS currency,
       c.finalized AS final, c.amount::bigint, c.first_hour AS first, c.last_hour AS last, c.row_count AS rows, c.quantity,
       coalesce(c.exact_price, c.price) AS unit_price, coalesce(c.exact_price, c.price) IS NOT NULL AS has_price
  FROM (SELECT subscription_version_id, charge_source, currency, finalized,
               CASE WHEN @priced::boolean THEN unit_price_micros END AS price,
               CASE WHEN @priced THEN exact_unit_price_micros END AS exact_price, sum(amount_micros) AS amount,
               min(window_start) AS first_hour, max(window_start) AS last_hour, count(*) AS row_count,
               CASE WHEN @unweighed::text[] IS NOT NULL THEN sum(quantity) FILTER (WHERE charge_source <> ALL (@unweighed)) END AS quantity
          FROM subscription_charges
         WHERE cluster_id = @cluster_id AND window_start >= @from AND window_start < @to
           AND (@uids::uuid[] IS NULL OR subscription_uid = ANY (@uids))
         GROUP BY 1, 2, 3, 4, 5, 6) AS c
  JOIN subscriptions AS v ON v.cluster_id = @cluster_id AND v.id = c.subscription_version_id
