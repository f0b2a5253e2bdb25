SELECT EXISTS (
    SELECT
      FROM provider_allocations
     WHERE cluster_id = @cluster_id AND aggregation = @aggregation AND hour = @hour
       AND (cpu_core_usage_avg > 0 OR ram_bytes_usage_avg > 0));
