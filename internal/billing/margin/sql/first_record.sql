-- Nothing was billed or measured before this time.
SELECT least((SELECT min(activated_at) FROM subscriptions WHERE cluster_id = @cluster_id),
             (SELECT min(hour) FROM allocation_hours WHERE cluster_id = @cluster_id AND row_count > 0))
