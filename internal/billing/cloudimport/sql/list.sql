SELECT d.period AS month, d.period <= {{last_closed}} AS closed, d.exchange_rates AS rates, d.delivered_at, d.covered_until, t.rows, t.total, t.billable
  FROM cloud_deliveries AS d,
       LATERAL (SELECT coalesce(sum(rows), 0)::bigint AS rows, coalesce(jsonb_object_agg(currency, amount::text), '{}') AS total,
                       jsonb_object_agg(currency, billable) AS billable
                  FROM (SELECT currency::text, sum(row_count) AS rows, sum(amount) AS amount, NOT bool_and(excluded) AS billable
                          FROM cloud_costs AS c
                         WHERE c.cluster_id = d.cluster_id AND c.delivery_id = d.id
                         GROUP BY 1) AS sums) AS t
 WHERE d.cluster_id = @cluster_id AND d.source = @source
 ORDER BY d.period
