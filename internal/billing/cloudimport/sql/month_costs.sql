-- The sums of a billing month over all exports. The same rows in two exports count once.
SELECT first_day, end_day, excluded, namespace, service, currency,
       sum(row_count)::bigint AS row_count, sum(amount) AS amount, sum(usage_amount) AS usage_amount
  FROM cloud_export_costs
 WHERE cluster_id = @cluster_id AND source = @source AND period = @period AND overlap <> 'repeated'
 GROUP BY first_day, end_day, excluded, namespace, service, currency
