SELECT hour, meter, currency::text, amount_micros AS amount, own_prices
  FROM idle_hours
 WHERE cluster_id = @cluster_id AND hour >= @from AND hour < @to AND amount_micros IS NOT NULL
