-- Like sum_month.sql for a range of hours per Subscription, by month. A row that PriceBooks of several currencies priced
-- is split by book. @only_split selects just those rows. OFFSET 0 makes the planner skip the split for all others.
SELECT r.uid::text, sums.*
  FROM unnest(@uids::text[]::uuid[], @first::timestamptz[], @last::timestamptz[]) AS r (uid, first_hour, last_hour)
 CROSS JOIN LATERAL (
       SELECT c.subscription_version_id, c.charge_source, coalesce(share.currency, c.currency, ''), c.finalized,
              sum(coalesce(share.amount_micros, c.amount_micros))::bigint, min(c.window_start), max(c.window_start), count(*),
              CASE WHEN @unweighed::text[] IS NOT NULL
                   THEN sum(coalesce(share.quantity, c.quantity)) FILTER (WHERE c.charge_source <> ALL (@unweighed)) END
         FROM subscription_charges AS c
         LEFT JOIN LATERAL (SELECT currency, amount_micros, quantity FROM ({{charge_parts}}) AS part WHERE c.currency IS NULL OFFSET 0) AS share ON true
        WHERE c.cluster_id = @cluster_id AND c.subscription_uid = r.uid AND c.window_start BETWEEN r.first_hour AND r.last_hour
          AND (NOT @only_split OR c.currency IS NULL AND c.charge_source <> 'subscription')
        GROUP BY 1, 2, 3, 4, date_trunc('month', c.window_start)) AS sums (version_id, meter, currency, final, amount, first, last, rows, quantity)
