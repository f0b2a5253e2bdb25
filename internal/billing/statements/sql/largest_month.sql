-- The most that a Subscription was charged in one month. Statements add idle shares and months that retention dropped.
-- A charge without a single currency counts in each.
SELECT coalesce(max(amount), 0)::bigint
  FROM (SELECT sum(amount_micros) AS amount
          FROM subscription_charges
         WHERE cluster_id = @cluster_id AND subscription_uid = @uid AND (currency IS NULL OR currency IN (@currency, 'XXX'))
         GROUP BY date_trunc('month', window_start)
         UNION ALL
        SELECT sum(l.exact_micros)
          FROM statements AS s
          JOIN statement_lines AS l USING (cluster_id, serial)
         WHERE s.cluster_id = @cluster_id AND (s.namespace = @namespace OR s.account_uid IS NOT NULL) AND s.currency = @currency
           AND l.subscription_uid = @uid AND l.kind IN ('charge', 'idle')
         GROUP BY l.period) AS months
