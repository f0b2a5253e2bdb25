-- Continues usage_matches.sql. `billable` pairs each Subscription with the rows that it selects. `totals` sums all rows of
-- the hours from @count_first to @count_end by the Subscriptions that pay for them, for charge.Selection. It has one
-- group per hour with @by_hour, and per namespace with @by_namespace. Its sums are scaled as those of usage.sql.
, matched AS (
    -- A row counts once, however many sources of a Subscription select it.
    SELECT DISTINCT subscription, row FROM matches
), billable AS (
    SELECT l.subscription, l.payer, l.active_from, l.active_to,
           l."cpuHour_basis" AS cpu_basis, l."gpuHour_basis" AS gpu_basis, l."ramGbHour_basis" AS ram_basis,
           m.*,
           m.ended - m.began AS whole,
           least(m.ended, l.active_to) - greatest(m.began, l.active_from) AS span
      FROM matched
      JOIN usage_periods AS l USING (subscription)
      JOIN measured AS m USING (row)
), selections AS (
    SELECT row, array_agg(payer) AS payers, bool_and(span = whole) AS throughout,
           bool_or(cpu_basis <> '' OR gpu_basis <> '' OR ram_basis <> '') AS by_request
      FROM billable
     WHERE span > 0 AND hour >= @count_first AND hour < @count_end
     GROUP BY row
), partly AS (
    -- The few rows during which a Subscription starts or ends are cut into slices at those times.
    SELECT row, payer, by_request, began, ended, greatest(began, active_from) AS since, least(ended, active_to) AS until
      FROM billable
      JOIN selections USING (row)
     WHERE span > 0 AND NOT throughout
), slices AS (
    SELECT row, by_request, cut AS since, lead(cut) OVER (PARTITION BY row ORDER BY cut) AS until
      FROM (SELECT DISTINCT row, by_request, unnest(ARRAY[began, since, until, ended]) AS cut FROM partly) AS cuts
), parts AS (
    SELECT row, payers, by_request, NULL::bigint AS seconds FROM selections WHERE throughout
     UNION ALL
    SELECT s.row, array_agg(p.payer) FILTER (WHERE p.payer IS NOT NULL), s.by_request, s.until - s.since
      FROM slices AS s
      LEFT JOIN partly AS p ON p.row = s.row AND p.since <= s.since AND p.until >= s.until
     WHERE s.until IS NOT NULL
     GROUP BY s.row, s.by_request, s.since, s.until
), totals AS (
    SELECT CASE WHEN p.row IS NULL THEN -2 ELSE -1 END AS subscription_index,
           CASE WHEN @by_namespace::boolean THEN namespace ELSE '' END AS namespace,
           pricebook_id AS book_id,
           CASE WHEN seconds IS NULL THEN 1 ELSE whole END AS share_seconds,
           payers,
           min(hour) AS hour,
           max(hour) AS last_hour,
           sum(used.cpu) AS "cpuHour",
           sum(used.gpu) AS "gpuHour",
           sum(used.ram) AS "ramGbHour",
           sum(pv_byte_hours * weight) AS "pvGbHour",
           sum(network_bytes * weight) AS "networkGb",
           sum(requested.cpu) FILTER (WHERE by_request) AS "cpuHour.requested",
           sum(requested.gpu) FILTER (WHERE by_request) AS "gpuHour.requested",
           sum(requested.ram) FILTER (WHERE by_request) AS "ramGbHour.requested"
      FROM measured AS m
      LEFT JOIN parts AS p USING (row)
     CROSS JOIN LATERAL (SELECT ended - began, coalesce(seconds, 1)) AS part (whole, weight)
     CROSS JOIN LATERAL (SELECT cpu_core_usage_avg * (CASE WHEN cpu_over_window THEN 3600 ELSE whole END * weight),
                                gpu_usage_avg * (whole * weight),
                                ram_bytes_usage_avg * (whole * weight)) AS used (cpu, gpu, ram)
     CROSS JOIN LATERAL (SELECT coalesce(cpu_core_request_avg * (whole * weight), used.cpu),
                                gpu_count * (whole * weight),
                                coalesce(ram_bytes_request_avg * (whole * weight), used.ram)) AS requested (cpu, gpu, ram)
     WHERE m.hour >= @count_first AND m.hour < @count_end AND whole > 0
       AND (p.row IS NOT NULL OR NOT pseudo) -- OpenCost's reserved namespaces count only if a source names them.
     GROUP BY 1, 2, 3, 4, 5,
              CASE WHEN @by_hour::boolean THEN hour END,
              CASE WHEN by_request THEN ARRAY[requested.cpu = 0, requested.cpu > used.cpu, requested.gpu = 0,
                                              requested.gpu > used.gpu, requested.ram = 0, requested.ram > used.ram] END
)
