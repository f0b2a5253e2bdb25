-- Continues a WITH clause that has `measured` and `rules`. `matches` pairs each of usage_sources with the rows that it
-- selects. A source is joined by the fields it sets, so each branch is one hash join. The rules must agree with
-- charge.Source.Selects.
, renamed AS MATERIALIZED (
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
