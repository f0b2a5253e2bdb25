-- The allocations of one hour. A value that no selected Offering prices is left out.
SELECT namespace, controller, controller_kind, pod, alloc_start, alloc_end, coalesce(pricebook_id, 0),
       CASE WHEN 'cpuHour' = ANY (@meters::text[]) THEN cpu_core_usage_avg END,
       CASE WHEN 'gpuHour' = ANY (@meters) THEN gpu_usage_avg END,
       CASE WHEN 'ramGbHour' = ANY (@meters) THEN ram_bytes_usage_avg END,
       CASE WHEN 'pvGbHour' = ANY (@meters) THEN pv_byte_hours END,
       CASE WHEN 'networkGb' = ANY (@meters) THEN network_transfer_bytes + network_receive_bytes END
  FROM provider_allocations
 WHERE cluster_id = @cluster_id AND aggregation = @aggregation AND hour = @hour
   AND (@namespaces::text[] IS NULL OR namespace = ANY (@namespaces))
