-- Like inline_usage.sql, but by workload instead of by hour. Its column hour is when the workload first ran.
{{inline_sources}}{{filtered_allocations}}
SELECT usage.*
  FROM ({{usage_matches}}{{usage_coverage}}
SELECT subscription AS subscription_index, pricebook_id AS book_id, namespace AS "workload.namespace", kind AS "workload.controller_kind",
       controller AS "workload.controller", CASE WHEN controller = '' THEN pod ELSE '' END AS "workload.pod", to_timestamp(min(began)) AS hour,
{{billable_sums}}
{{billable_rows}}
 GROUP BY 1, 2, 3, 4, 5, 6, share_seconds) AS usage
