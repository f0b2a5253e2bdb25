-- The counterpart of inline_sources.sql for custom meters.
WITH usage_periods AS MATERIALIZED (
    SELECT (n - 1)::integer AS subscription, version_id, active_from, active_to, first_window, end_window,
           string_to_array(charged, ',') AS meters
      FROM unnest(@version_ids::bigint[], @active_from::bigint[], @active_to::bigint[], @first_windows::timestamptz[],
                  @end_windows::timestamptz[], @charged::text[])
           WITH ORDINALITY AS p (version_id, active_from, active_to, first_window, end_window, charged, n)
     WHERE charged <> '' AND first_window < @end_hour AND end_window > @first_hour
), usage_sources (subscription, ordinal, uid, source_hash, first_window, end_window, namespace, kind, controller, pod) AS MATERIALIZED (
{{expand_usage_sources}}
)
