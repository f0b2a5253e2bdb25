-- Stages the rollup deltas of a new hour. The units need no division, so daily totals are exact in any order of updates.
-- Most rows have the same duration, so grouping by it saves a multiplication per row.
INSERT INTO day_deltas (cluster_id, aggregation, day, namespace, controller_kind, controller, row_count,
                        cpu_core_seconds, gpu_seconds, ram_byte_seconds, pv_byte_hours, network_bytes)
SELECT @cluster_id,
       @aggregation,
       (@hour::timestamptz AT TIME ZONE 'UTC')::date,
       namespace,
       controller_kind,
       controller,
       count(*),
       sum(cpu_core_usage_avg) * CASE WHEN @cpu_over_window AND alloc_end - alloc_start > interval '0' THEN 3600
                                      ELSE extract(epoch FROM alloc_end - alloc_start) END,
       sum(gpu_usage_avg) * extract(epoch FROM alloc_end - alloc_start),
       sum(ram_bytes_usage_avg) * extract(epoch FROM alloc_end - alloc_start),
       sum(pv_byte_hours),
       sum(network_transfer_bytes) + sum(network_receive_bytes)
  FROM provider_allocations
 WHERE cluster_id = @cluster_id
   AND aggregation = @aggregation
   AND hour = @hour
 GROUP BY namespace, controller_kind, controller, alloc_end - alloc_start;
