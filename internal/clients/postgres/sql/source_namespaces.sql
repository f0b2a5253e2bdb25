-- The namespaces that the usage sources of some versions name. '' stands for a source without one.
WITH usage_periods AS (
    SELECT 0 AS subscription, version_id, NULL AS first_window, NULL AS end_window FROM unnest(@version_ids::bigint[]) AS version_id
)
SELECT DISTINCT coalesce(namespace, '')
  FROM ({{expand_usage_sources}}) AS s (subscription, ordinal, uid, source_hash, first_window, end_window, namespace, kind, controller, pod)
