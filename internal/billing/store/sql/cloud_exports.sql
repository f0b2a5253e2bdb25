SELECT source, period AS month, delivered_at, checked_at, covered_until, row_count AS rows, tagged_rows, settings ->> 'namespaceTag' AS namespace_tag,
       ignored_at, coalesce(ignored_cause, '') AS ignored_cause
  FROM cloud_exports
 WHERE cluster_id = @cluster_id
 ORDER BY period
