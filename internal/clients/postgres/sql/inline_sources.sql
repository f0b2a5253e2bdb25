-- Common table expressions in place of the temporary tables of the usage query, which a hot standby does not allow.
WITH usage_periods AS MATERIALIZED (
    SELECT (n - 1)::integer AS subscription, p.*
      FROM unnest(@version_ids::bigint[], @payers::integer[], @active_from::bigint[], @active_to::bigint[],
                  @first_windows::timestamptz[], @end_windows::timestamptz[],
                  @cpuHour_basis::text[], @gpuHour_basis::text[], @ramGbHour_basis::text[])
           WITH ORDINALITY AS p (version_id, payer, active_from, active_to, first_window, end_window,
                                 "cpuHour_basis", "gpuHour_basis", "ramGbHour_basis", n)
), usage_sources (subscription, ordinal, uid, source_hash, first_window, end_window, namespace, kind, controller, pod) AS MATERIALIZED (
{{expand_usage_sources}}
)
