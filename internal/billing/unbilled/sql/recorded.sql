-- The totals that charge runs have recorded by reason.
SELECT hour, aggregation, meter, measured, unbilled
  FROM usage_claims
 WHERE cluster_id = @cluster_id AND hour >= @from AND hour < @to AND unbilled IS NOT NULL
