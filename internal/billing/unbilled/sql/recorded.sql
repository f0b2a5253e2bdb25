-- The totals that charge runs have recorded by reason. They are stale if usage of the hour was charged afterwards, as
-- after a restore. updated_at also covers a charge that was provisional when the hour was counted.
WITH charged AS MATERIALIZED (
    SELECT window_start AS hour, max(updated_at) AS charged_at
      FROM subscription_charges
     WHERE cluster_id = @cluster_id AND window_start >= @from AND window_start < @to AND finalized AND charge_source <> 'subscription'
     GROUP BY 1
)
SELECT hour, aggregation, meter, measured, unbilled, (charged_at > counted_at) IS TRUE AS stale
  FROM usage_claims
  LEFT JOIN charged USING (hour)
 WHERE cluster_id = @cluster_id AND hour >= @from AND hour < @to AND unbilled IS NOT NULL
