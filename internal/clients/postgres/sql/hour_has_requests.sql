-- Whether the stored rows have the requests and cover the whole hour.
SELECT EXISTS (
    SELECT
      FROM provider_allocations
     WHERE cluster_id = @cluster_id AND aggregation = @aggregation AND hour = @hour
       AND collected_at >= @hour::timestamptz + interval '1 hour'
       AND (@cpu AND cpu_core_request_avg > 0 OR @ram AND ram_bytes_request_avg > 0));
