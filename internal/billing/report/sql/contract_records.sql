-- How the newest close through @through that settled a month applied its contracts.
SELECT record
  FROM billing_periods, jsonb_array_elements(nullif(contracts, 'null')) AS record
 WHERE cluster_id = @cluster_id AND period >= @from AND period <= @through
   AND (record -> 'period' ->> 'from')::timestamptz = @from
 ORDER BY period DESC
 LIMIT 1
