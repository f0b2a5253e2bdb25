SELECT hour, aggregation, kind, whole, own_prices, currency::text, namespaces, amounts_micros AS amounts
  FROM allocation_costs
 WHERE cluster_id = @cluster_id AND hour >= @first_hour AND hour < @end_hour
