SELECT d.period AS month, d.period <= {{last_closed}} AS closed, d.exchange_rates AS rates, d.settings,
       ARRAY(SELECT DISTINCT c.currency::text FROM cloud_costs AS c WHERE c.cluster_id = d.cluster_id AND c.delivery_id = d.id) AS currencies
  FROM cloud_deliveries AS d
 WHERE d.cluster_id = @cluster_id AND d.source = @source
 ORDER BY d.period
