SELECT to_char((record -> 'period' ->> 'from')::timestamptz, 'YYYY-MM')
  FROM billing_periods, jsonb_array_elements(nullif(contracts, 'null')) AS record
 WHERE cluster_id = @cluster_id AND period = @period
