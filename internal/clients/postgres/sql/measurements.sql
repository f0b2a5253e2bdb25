-- The rules are read through JSON because explain also runs on a schema that predates their columns.
WITH ledger AS (
    SELECT to_jsonb(h) AS entry
      FROM allocation_hours AS h
     WHERE cluster_id = @cluster_id AND aggregation = @aggregation AND hour = @hour
)
SELECT namespace, name, pod, controller, controller_kind, alloc_start, alloc_end, is_finalized,
       coalesce(pricebook_id, 0) AS pricebook_id,
       EXISTS (SELECT FROM ledger WHERE entry ->> 'cpu_average' = 'window') AS cpu_over_window,
       coalesce((SELECT (entry ->> 'name_matching')::smallint FROM ledger), 0::smallint) AS name_matching,
       cpu_core_usage_avg, gpu_usage_avg, ram_bytes_usage_avg, pv_byte_hours,
       network_transfer_bytes + network_receive_bytes AS network_bytes
  FROM provider_allocations
 WHERE cluster_id = @cluster_id
   AND aggregation = @aggregation
   AND hour = @hour
 ORDER BY namespace, name;
