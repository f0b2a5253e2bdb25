SELECT export_period AS export, period AS month, namespace, service, currency::text, excluded, row_count AS rows, digest, amount,
       (extract(epoch FROM first_day) / 86400)::integer AS first_day, (extract(epoch FROM end_day) / 86400)::integer AS end_day
  FROM cloud_export_costs
 WHERE cluster_id = @cluster_id AND source = @source
