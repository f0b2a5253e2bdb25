-- explain also runs on older schemas. The rules are therefore read through JSON, and the names of request columns that
-- do not exist yet resolve to the NULLs of the outer query.
WITH ledger AS (
    SELECT to_jsonb(h) AS entry
      FROM allocation_hours AS h
     WHERE cluster_id = @cluster_id AND aggregation = @aggregation AND hour = @hour
)
SELECT a.*,
       EXISTS (SELECT FROM ledger WHERE entry ->> 'cpu_average' = 'window') AS cpu_over_window,
       coalesce((SELECT (entry ->> 'name_matching')::smallint FROM ledger), 0::smallint) AS name_matching
  FROM (SELECT NULL::numeric, NULL::numeric) AS absent (cpu_core_request_avg, ram_bytes_request_avg)
 CROSS JOIN LATERAL (
       SELECT namespace, name, pod, controller, controller_kind, alloc_start, alloc_end, is_finalized,
              coalesce(pricebook_id, 0) AS pricebook_id,
              cpu_core_usage_avg, gpu_usage_avg, ram_bytes_usage_avg, pv_byte_hours,
              network_transfer_bytes + network_receive_bytes AS network_bytes,
              cpu_core_request_avg, gpu_count, ram_bytes_request_avg
         FROM provider_allocations
        WHERE cluster_id = @cluster_id
          AND aggregation = @aggregation
          AND hour = @hour) AS a
 ORDER BY namespace, name;
