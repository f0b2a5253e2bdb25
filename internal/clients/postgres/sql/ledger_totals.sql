SELECT coalesce(doubt, '') AS doubt,
       state IN ('open', 'failed') AND doubt IS DISTINCT FROM 'missed' AS provisional,
       count(*) AS hours,
       sum(late_changes)::bigint AS late_changes,
       sum(idle_gpu_rows)::bigint AS idle_gpu_rows,
       sum(dropped_gpu_rows)::bigint AS dropped_gpu_rows,
       ARRAY[sum(no_cpu_rows), sum(no_memory_rows)]::bigint[] AS mismeasured
  FROM allocation_hours
 WHERE cluster_id = @cluster_id AND aggregation = @aggregation
 GROUP BY 1, 2;
