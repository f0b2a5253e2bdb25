-- For each month from @from on, where the newest close through @through that settled it has recorded its contracts.
SELECT DISTINCT ON (1) (record -> 'period' ->> 'from')::timestamptz AS month, period, position - 1 AS index
  FROM billing_periods, jsonb_array_elements(nullif(contracts, 'null')) WITH ORDINALITY AS records (record, position)
 WHERE cluster_id = @cluster_id AND period >= @from AND period <= @through
 ORDER BY 1, period DESC, position
