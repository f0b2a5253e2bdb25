WITH usage AS (
    DELETE FROM pooled_usage WHERE cluster_id = @cluster_id AND NOT closed AND hour < @end_hour
)
DELETE FROM pooled_hours WHERE cluster_id = @cluster_id AND NOT closed AND hour < @end_hour;
