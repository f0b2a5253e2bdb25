SELECT min(hour)
  FROM provider_allocations
 WHERE cluster_id = @cluster_id AND aggregation = @aggregation AND hour = ANY (@hours) AND NOT is_finalized
