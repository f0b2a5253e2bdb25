SELECT first_day AS "from", end_day AS "to", namespace, service, currency::text, excluded, row_count AS rows, amount, usage_amount AS usage
  FROM cloud_costs
 WHERE cluster_id = @cluster_id AND delivery_id = @delivery
