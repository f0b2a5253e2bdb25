-- The allocations of one hour. NULL is cheapest to send, so it stands for the start and end of the hour, and for values
-- that no Offering prices.
SELECT namespace, controller, controller_kind, pod, nullif(alloc_start, @hour), nullif(alloc_end, @end), coalesce(pricebook_id, 0),
       CASE WHEN 'cpuHour' = ANY (@meters::text[]) THEN cpu_core_usage_avg END,
       CASE WHEN 'gpuHour' = ANY (@meters) THEN gpu_usage_avg END,
       CASE WHEN 'ramGbHour' = ANY (@meters) THEN ram_bytes_usage_avg END,
       CASE WHEN 'pvGbHour' = ANY (@meters) THEN pv_byte_hours END,
       CASE WHEN 'networkGb' = ANY (@meters) THEN network_transfer_bytes + network_receive_bytes END,
       CASE WHEN 'cpuHour' = ANY (@requested::text[]) THEN cpu_core_request_avg END,
       CASE WHEN 'gpuHour' = ANY (@requested) THEN gpu_count END,
       CASE WHEN 'ramGbHour' = ANY (@requested) THEN ram_bytes_request_avg END
  FROM provider_allocations
 WHERE cluster_id = @cluster_id AND aggregation = @aggregation AND hour = @hour
   AND (@namespaces::text[] IS NULL OR namespace = ANY (@namespaces))
