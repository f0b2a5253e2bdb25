WITH checked AS (
    UPDATE cloud_exports SET checked_at = greatest(checked_at, @now)
     WHERE cluster_id = @cluster_id AND source = @source AND period = ANY (@checked::timestamptz[])
)
UPDATE cloud_sources SET progress = @progress WHERE cluster_id = @cluster_id AND source = @source
