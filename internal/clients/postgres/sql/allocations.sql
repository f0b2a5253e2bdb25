-- The allocations of one hour, with columns that are named after the meters. NULL is cheapest to send, so it stands for
-- the start and end of the hour, and for values that were not asked for. explain also runs on a schema that predates
-- the request columns; their names then resolve to the NULLs of the outer query.
SELECT namespace, controller, controller_kind, pod, CASE WHEN @named::boolean THEN name END AS allocation,
       nullif(alloc_start, @hour) AS alloc_start, nullif(alloc_end, @end) AS alloc_end, coalesce(pricebook_id, 0) AS pricebook_id,
       CASE WHEN 'cpuHour' = ANY (@meters::text[]) THEN cpu_core_usage_avg END AS "cpuHour",
       CASE WHEN 'gpuHour' = ANY (@meters) THEN gpu_usage_avg END AS "gpuHour",
       CASE WHEN 'ramGbHour' = ANY (@meters) THEN ram_bytes_usage_avg END AS "ramGbHour",
       CASE WHEN 'pvGbHour' = ANY (@meters) THEN pv_byte_hours END AS "pvGbHour",
       CASE WHEN 'networkGb' = ANY (@meters) THEN network_transfer_bytes + network_receive_bytes END AS "networkGb",
       CASE WHEN 'cpuHour' = ANY (@requested::text[]) THEN a.cpu_core_request_avg END AS "cpuHour_request",
       CASE WHEN 'gpuHour' = ANY (@requested) THEN gpu_count END AS "gpuHour_request",
       CASE WHEN 'ramGbHour' = ANY (@requested) THEN a.ram_bytes_request_avg END AS "ramGbHour_request"
  FROM (SELECT NULL::numeric, NULL::numeric) AS absent (cpu_core_request_avg, ram_bytes_request_avg)
 CROSS JOIN LATERAL (
       SELECT namespace, name, controller, controller_kind, pod, alloc_start, alloc_end, pricebook_id, cpu_core_usage_avg,
              gpu_usage_avg, ram_bytes_usage_avg, pv_byte_hours, network_transfer_bytes, network_receive_bytes,
              cpu_core_request_avg, gpu_count, ram_bytes_request_avg
         FROM provider_allocations
        WHERE cluster_id = @cluster_id AND aggregation = @aggregation AND hour = @hour
          AND (@namespaces::text[] IS NULL OR namespace = ANY (@namespaces))) AS a
