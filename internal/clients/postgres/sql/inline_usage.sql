-- The usage query with common table expressions in place of the temporary tables, which a hot standby does not allow.
WITH usage_periods AS MATERIALIZED (
    SELECT (n - 1)::integer AS subscription, p.*
      FROM unnest(@version_ids::bigint[], @active_from::bigint[], @active_to::bigint[], @first_windows::timestamptz[],
                  @end_windows::timestamptz[], @cpuHour_basis::text[], @gpuHour_basis::text[], @ramGbHour_basis::text[])
           WITH ORDINALITY AS p (version_id, active_from, active_to, first_window, end_window,
                                 "cpuHour_basis", "gpuHour_basis", "ramGbHour_basis", n)
), usage_sources (subscription, ordinal, uid, source_hash, first_window, end_window, namespace, kind, controller, pod) AS MATERIALIZED (
{{expand_usage_sources}}
)
SELECT usage.*
  FROM ({{usage_matches}}{{usage}}) AS usage
 ORDER BY subscription_index, hour, book_id, share_seconds
