-- Opens a WITH clause that other statements continue. `matches` pairs each staged usage source with the allocations it
-- selects.
WITH rules AS MATERIALIZED (
    -- Read through JSON because verify also runs on a schema that predates these columns.
    SELECT hour,
           to_jsonb(h) ->> 'cpu_average' = 'window' AS cpu_over_window,
           to_jsonb(h) ->> 'name_matching' = '1' AS opencost_names
      FROM allocation_hours AS h
     WHERE cluster_id = @cluster_id AND aggregation = @aggregation AND hour >= @first_hour AND hour < @end_hour
), allocations AS NOT MATERIALIZED (
    -- On a schema that predates the request columns, their names resolve to the NULLs of the outer query.
    SELECT a.*
      FROM (SELECT NULL::numeric, NULL::numeric) AS absent (cpu_core_request_avg, ram_bytes_request_avg)
     CROSS JOIN LATERAL (
           SELECT cluster_id, aggregation, hour, namespace, controller, controller_kind, pod, pricebook_id, alloc_start, alloc_end,
                  cpu_core_usage_avg, gpu_usage_avg, ram_bytes_usage_avg, pv_byte_hours, network_transfer_bytes,
                  network_receive_bytes, cpu_core_request_avg, gpu_count, ram_bytes_request_avg
             FROM provider_allocations) AS a
), measured AS MATERIALIZED (
    SELECT row_number() OVER () AS row,
           hour,
           namespace,
           namespace IN ('__idle__', '__unallocated__', '__unmounted__') AS pseudo,
           controller,
           lower(controller_kind) AS kind,
           pod,
           coalesce(pricebook_id, 0) AS pricebook_id, -- Rows without a PriceBook are reported but not billed.
           floor(extract(epoch FROM alloc_start))::bigint AS began,
           floor(extract(epoch FROM alloc_end))::bigint   AS ended,
           hour IN (SELECT hour FROM rules WHERE cpu_over_window) AS cpu_over_window,
           cpu_core_usage_avg,
           gpu_usage_avg,
           ram_bytes_usage_avg,
           pv_byte_hours,
           network_transfer_bytes + network_receive_bytes AS network_bytes,
           cpu_core_request_avg,
           gpu_count,
           ram_bytes_request_avg
      FROM allocations
     WHERE cluster_id = @cluster_id
       AND aggregation = @aggregation
       AND hour >= @first_hour
       AND hour < @end_hour
)
{{match_sources}}