-- The rows of a closed month only tell late usage from pooled usage. Those of an open one are billed with its charges.
WITH kept AS (
    SELECT min(lower(span)) FILTER (WHERE parent <> 'subscription_charges') AS usage_from, min(lower(span)) AS any_from
      FROM partition_spans
     WHERE parent IN ('provider_allocations', 'custom_usage', 'subscription_charges')
), usage AS (
    DELETE FROM pooled_usage USING kept WHERE cluster_id = @cluster_id AND hour < CASE WHEN closed THEN usage_from ELSE any_from END
)
DELETE FROM pooled_hours USING kept WHERE cluster_id = @cluster_id AND hour < CASE WHEN closed THEN usage_from ELSE any_from END;
