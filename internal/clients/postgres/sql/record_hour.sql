-- Skips the write if the entry is unchanged, except for a failure, which increments attempts.
-- NULL rules keep the recorded ones.
INSERT INTO allocation_hours AS l (cluster_id, aggregation, hour, state, row_count, attempts, last_error, late_changes,
                                   updated_at, cpu_average, name_matching, doubt, idle_gpu_rows, dropped_gpu_rows,
                                   no_cpu_rows, no_memory_rows)
SELECT @cluster_id::text, @aggregation::text, @hour::timestamptz, @state::text, stored.row_count, @failures::integer,
       @last_error::text, @late_changes::bigint, @updated_at::timestamptz,
       coalesce(@cpu_average::text, 'lifetime'), coalesce(@name_matching::smallint, 0),
       nullif(@doubt::text, ''), @idle_gpu_rows::bigint, @dropped_gpu_rows::bigint, @no_cpu_rows::bigint, @no_memory_rows::bigint
  FROM (SELECT coalesce(@row_count::bigint, count(*)) AS row_count
          FROM provider_allocations
         WHERE @row_count::bigint IS NULL
           AND cluster_id = @cluster_id::text AND aggregation = @aggregation::text AND hour = @hour::timestamptz) AS stored
 WHERE @failures::integer > 0
    OR NOT EXISTS (
       SELECT
         FROM allocation_hours AS known
        WHERE known.cluster_id = @cluster_id::text
          AND known.aggregation = @aggregation::text
          AND known.hour = @hour::timestamptz
          AND known.late_changes >= @late_changes::bigint
          AND known.cpu_average = coalesce(@cpu_average::text, known.cpu_average)
          AND known.name_matching = coalesce(@name_matching::smallint, known.name_matching)
          AND coalesce(known.doubt, '') = @doubt::text
          AND (known.state, known.row_count, known.last_error)
              IS NOT DISTINCT FROM (@state::text, stored.row_count, @last_error::text))
ON CONFLICT (cluster_id, aggregation, hour) DO UPDATE
   SET state = excluded.state,
       row_count = excluded.row_count,
       attempts = l.attempts + excluded.attempts,
       last_error = excluded.last_error,
       late_changes = greatest(l.late_changes, excluded.late_changes),
       cpu_average = coalesce(@cpu_average::text, l.cpu_average),
       name_matching = coalesce(@name_matching::smallint, l.name_matching),
       doubt = excluded.doubt,
       idle_gpu_rows = excluded.idle_gpu_rows,
       dropped_gpu_rows = excluded.dropped_gpu_rows,
       no_cpu_rows = excluded.no_cpu_rows,
       no_memory_rows = excluded.no_memory_rows,
       updated_at = excluded.updated_at;
