-- Like sum_month.sql for a range of hours per Subscription, by month. A row that PriceBooks of several currencies priced
-- is split by book. @only selects just those rows, or splits just the rows that have several prices in one currency.
-- OFFSET 0 makes the planner skip the split for all others.
SELECT r.uid::text, sums.*, sums.unit_price IS NOT NULL AS has_price
  FROM unnest(@uids::text[]::uuid[], @first::timestamptz[], @last::timestamptz[]) AS r (uid, first_hour, last_hour)
 CROSS JOIN LATERAL (
       SELECT c.subscription_version_id, c.charge_source, coalesce(share.currency, c.currency, ''), c.finalized,
              CASE WHEN @priced::boolean THEN coalesce(c.exact_unit_price_micros, share.unit_price_micros, c.unit_price_micros) END,
              sum(coalesce(share.amount_micros, c.amount_micros))::bigint, min(c.window_start), max(c.window_start), count(*),
              CASE WHEN @unweighed::text[] IS NOT NULL
                   THEN sum(coalesce(share.quantity, c.quantity)) FILTER (WHERE c.charge_source <> ALL (@unweighed)) END
         FROM subscription_charges AS c
         LEFT JOIN LATERAL (SELECT currency, amount_micros, quantity, unit_price_micros
                              FROM ({{charge_parts}}) AS part
                             WHERE c.currency IS NULL OR @only::text = 'prices'
                            OFFSET 0) AS share ON true
        WHERE c.cluster_id = @cluster_id AND c.subscription_uid = r.uid AND c.window_start BETWEEN r.first_hour AND r.last_hour
          AND CASE @only
              WHEN 'currencies' THEN c.currency IS NULL AND c.charge_source <> 'subscription'
              WHEN 'prices' THEN c.currency IS NOT NULL AND c.unit_price_micros IS NULL AND c.exact_unit_price_micros IS NULL
              ELSE true END
        GROUP BY 1, 2, 3, 4, 5, date_trunc('month', c.window_start)
       ) AS sums (version_id, meter, currency, final, unit_price, amount, first, last, rows, quantity)
