-- Counts the final rows that are different in, or missing from, the staged response. A request that was not recorded
-- has not changed.
SELECT count(*)
  FROM provider_allocations AS a
  LEFT JOIN staged_allocations AS s
    ON s.namespace = a.namespace
   AND s.name = a.name
 WHERE a.cluster_id = @cluster_id
   AND a.aggregation = @aggregation
   AND a.hour = @hour
   AND a.is_finalized
   AND (a.alloc_start, a.alloc_end, a.minutes, a.cpu_core_usage_avg, a.ram_bytes_usage_avg, a.gpu_count, a.gpu_usage_avg,
        a.pv_byte_hours, a.network_transfer_bytes, a.network_receive_bytes,
        coalesce(a.cpu_core_request_avg, s.cpu_core_request_avg), coalesce(a.ram_bytes_request_avg, s.ram_bytes_request_avg))
       IS DISTINCT FROM
       (s.alloc_start, s.alloc_end, s.minutes, s.cpu_core_usage_avg, s.ram_bytes_usage_avg, s.gpu_count, s.gpu_usage_avg,
        s.pv_byte_hours, s.network_transfer_bytes, s.network_receive_bytes,
        s.cpu_core_request_avg, s.ram_bytes_request_avg);
