-- The most selective field of each usage source of some versions. The namespace comes first, because it is indexed.
WITH usage_periods AS (
    SELECT 0 AS subscription, version_id, NULL AS first_window, NULL AS end_window FROM unnest(@version_ids::bigint[]) AS version_id
)
SELECT coalesce(array_agg(DISTINCT namespace) FILTER (WHERE namespace IS NOT NULL), '{}') AS namespaces,
       array_agg(DISTINCT controller) FILTER (WHERE namespace IS NULL AND controller IS NOT NULL) AS controllers,
       array_agg(DISTINCT pod) FILTER (WHERE namespace IS NULL AND pod IS NOT NULL) AS pods,
       array_agg(DISTINCT kind) FILTER (WHERE namespace IS NULL AND controller IS NULL AND pod IS NULL) AS kinds
  FROM ({{expand_usage_sources}}) AS s (subscription, ordinal, uid, source_hash, first_window, end_window, namespace, kind, controller, pod)
