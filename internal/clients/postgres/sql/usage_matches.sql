-- Opens a WITH clause that other statements continue. `matches` pairs each staged usage source with the allocations it
-- selects. A source is joined by the fields it sets, so each branch is one hash join. The rules must agree with
-- charge.Source.Selects.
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
), renamed AS MATERIALIZED (
    -- Rows that OpenCost may name differently from Kubernetes. A pod's name keeps the digits removed from its Job's.
    SELECT row, hour, namespace, pseudo, kind, controller, pod,
           hour IN (SELECT hour FROM rules WHERE opencost_names) AS opencost_names,
           CASE WHEN kind = 'job' AND starts_with(pod, controller)
                THEN controller || substring(substr(pod, length(controller) + 1) FROM '^(-(?:[0-9]{8}|[0-9]{10}))-')
           END AS full_job_name
      FROM measured
     WHERE kind IN ('job', 'rollout') OR pod LIKE '% %'
), names (row, hour, namespace, pseudo, source_kinds, name) AS MATERIALIZED (
    -- Their Kubernetes names, and the resourceTypes that may use each. '' stands for a field that is not set.
    SELECT row, hour, namespace, pseudo, ARRAY['cronjob'],
           CASE WHEN NOT opencost_names THEN substring(controller FROM '^(.*)-[0-9]+$')
                WHEN full_job_name IS NULL THEN substring(controller FROM '^(.+)-(?:[0-9]{8}|[0-9]{10})$')
           END
      FROM renamed
     WHERE kind = 'job'
     UNION ALL
    SELECT row, hour, namespace, pseudo, ARRAY['', 'job'], full_job_name
      FROM renamed
     WHERE opencost_names AND full_job_name IS NOT NULL
     UNION ALL
    SELECT row, hour, namespace, pseudo, ARRAY[''], substring(controller FROM '^(.+)-[bcdfghjklmnpqrstvwxz24-9]{6,10}$')
      FROM renamed
     WHERE opencost_names AND kind = 'rollout'
     UNION ALL
    SELECT row, hour, namespace, pseudo, ARRAY['pod'], split_part(pod, ' ', 1)
      FROM renamed
     WHERE opencost_names AND pod LIKE '% %'
), aliases AS (
    SELECT row, hour, namespace, source_kinds, name FROM names
     UNION ALL
    SELECT row, hour, '', source_kinds, name FROM names WHERE NOT pseudo
), matches AS (
    SELECT s.subscription, s.ordinal, m.row
      FROM usage_sources AS s
      JOIN measured AS m ON m.namespace = s.namespace AND m.controller = s.controller
     WHERE m.hour >= s.first_window AND m.hour < s.end_window
       AND (s.kind IS NULL OR m.kind = s.kind OR (s.kind = 'cronjob' AND m.kind = 'job'))
     UNION ALL
    SELECT s.subscription, s.ordinal, m.row
      FROM usage_sources AS s
      JOIN measured AS m ON m.namespace = s.namespace AND m.pod = s.pod
     WHERE m.hour >= s.first_window AND m.hour < s.end_window
     UNION ALL
    SELECT s.subscription, s.ordinal, m.row
      FROM usage_sources AS s
      JOIN measured AS m ON m.namespace = s.namespace
     WHERE m.hour >= s.first_window AND m.hour < s.end_window
       AND s.controller IS NULL AND s.pod IS NULL
       AND (s.kind IS NULL OR m.kind = s.kind)
     UNION ALL
    SELECT s.subscription, s.ordinal, m.row
      FROM usage_sources AS s
      JOIN measured AS m ON m.controller = s.controller
     WHERE m.hour >= s.first_window AND m.hour < s.end_window
       AND s.namespace IS NULL AND NOT m.pseudo
       AND (s.kind IS NULL OR m.kind = s.kind OR (s.kind = 'cronjob' AND m.kind = 'job'))
     UNION ALL
    SELECT s.subscription, s.ordinal, m.row
      FROM usage_sources AS s
      JOIN measured AS m ON m.pod = s.pod
     WHERE m.hour >= s.first_window AND m.hour < s.end_window
       AND s.namespace IS NULL AND NOT m.pseudo
     UNION ALL
    SELECT s.subscription, s.ordinal, m.row
      FROM usage_sources AS s
      JOIN measured AS m ON m.kind = s.kind
     WHERE m.hour >= s.first_window AND m.hour < s.end_window
       AND s.namespace IS NULL AND s.controller IS NULL AND s.pod IS NULL AND NOT m.pseudo
     UNION ALL
    SELECT s.subscription, s.ordinal, m.row
      FROM usage_sources AS s
      JOIN aliases AS m
        ON m.name = coalesce(s.controller, s.pod)
       AND m.namespace = coalesce(s.namespace, '')
     WHERE m.hour >= s.first_window AND m.hour < s.end_window
       AND CASE WHEN s.pod IS NULL THEN coalesce(s.kind, '') ELSE 'pod' END = ANY (m.source_kinds)
)
