-- All usage of each namespace by the Subscriptions that select it. Like OpenCost's cost, it counts the larger of usage and request.
{{inline_sources}}{{filtered_allocations}}
SELECT usage.*
  FROM ({{usage_matches}}{{usage_coverage}}
SELECT shares.*
  FROM (WITH billable AS (
            SELECT m.*, p.payers, 'Max' AS cpu_basis, 'Max' AS gpu_basis, 'Max' AS ram_basis,
                   ended - began AS whole, coalesce(p.seconds, ended - began) AS span
              FROM measured AS m
              LEFT JOIN parts AS p USING (row))
        SELECT namespace, payers,
{{billable_sums}}
{{billable_rows}}
         GROUP BY namespace, payers, share_seconds) AS shares) AS usage
