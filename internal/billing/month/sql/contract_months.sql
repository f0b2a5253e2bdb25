SELECT (record -> 'period' ->> 'from')::timestamptz
  FROM billing_periods, jsonb_array_elements(nullif(contracts, 'null')) AS record
 WHERE cluster_id = @cluster_id AND period = @period
