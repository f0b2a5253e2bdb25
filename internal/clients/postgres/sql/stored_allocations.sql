-- The checksum input: the columns of copy_allocations.sql without the batch columns. Rows that are final or have another
-- PriceBook cannot equal the batch and are omitted.
SELECT namespace, name, alloc_start, alloc_end, pricebook_id, is_finalized, pod, container, controller, controller_kind,
       currency, minutes, cpu_core_usage_avg, ram_bytes_usage_avg, gpu_count, gpu_usage_avg, pv_byte_hours,
       network_transfer_bytes, network_receive_bytes, cpu_core_request_avg, ram_bytes_request_avg
  FROM provider_allocations
 WHERE cluster_id = @cluster_id
   AND aggregation = @aggregation
   AND hour = @hour
   AND NOT is_finalized
   AND pricebook_id IS NOT DISTINCT FROM @pricebook_id::bigint; -- The checksum is order-independent.
