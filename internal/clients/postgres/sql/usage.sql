-- Continues usage_coverage.sql: sums exactly what each Subscription's sources consumed per hour and PriceBook, in one
-- column per meter. Averages are multiplied by seconds. Division would round, so each sum is still to be divided by
-- share_seconds: if 600 of a row's 3600 seconds are billable, it is multiplied by 600 and share_seconds is 3600.
--
-- The basis is applied to each row before summing; it must agree with charge.Accumulator.Add. greatest ignores NULL, so
-- a missing request falls back to the usage for Max too. METER.used is the usage of a meter that has another basis.
--
-- For hours not counted yet it also returns the totals of all claimed (-1) and unclaimed (-2) rows.
SELECT subscription_index, hour, book_id, share_seconds, "cpuHour", "gpuHour", "ramGbHour", "pvGbHour", "networkGb",
       NULL::numeric AS "cpuHour.used", NULL::numeric AS "gpuHour.used", NULL::numeric AS "ramGbHour.used",
       payers, "cpuHour.requested", "gpuHour.requested", "ramGbHour.requested"
  FROM totals
 UNION ALL
SELECT subscription,
       hour,
       pricebook_id,
       CASE WHEN span = whole THEN 1 ELSE whole END AS share_seconds,
       sum(CASE cpu_basis WHEN 'Request' THEN coalesce(cpu.requested, cpu.used)
                          WHEN 'Max' THEN greatest(cpu.requested, cpu.used)
                          ELSE cpu.used END) AS "cpuHour",
       sum(CASE gpu_basis WHEN 'Request' THEN gpu_count
                          WHEN 'Max' THEN greatest(gpu_count, gpu_usage_avg)
                          ELSE gpu_usage_avg END * (whole * weight)) AS "gpuHour",
       sum(CASE ram_basis WHEN 'Request' THEN coalesce(ram_bytes_request_avg, ram_bytes_usage_avg)
                          WHEN 'Max' THEN greatest(ram_bytes_request_avg, ram_bytes_usage_avg)
                          ELSE ram_bytes_usage_avg END * (whole * weight)) AS "ramGbHour",
       sum(pv_byte_hours * weight) AS "pvGbHour",
       sum(network_bytes * weight) AS "networkGb",
       sum(cpu.used) FILTER (WHERE cpu_basis IN ('Request', 'Max')),
       sum(gpu_usage_avg * (whole * weight)) FILTER (WHERE gpu_basis IN ('Request', 'Max')),
       sum(ram_bytes_usage_avg * (whole * weight)) FILTER (WHERE ram_basis IN ('Request', 'Max')),
       NULL, NULL, NULL, NULL
  FROM billable
 CROSS JOIN LATERAL (SELECT CASE WHEN span = whole THEN 1 ELSE span END) AS part (weight)
 -- A request is averaged over the row's own interval, even if the usage is averaged over the hour.
 CROSS JOIN LATERAL (SELECT cpu_core_usage_avg * (CASE WHEN cpu_over_window THEN 3600 ELSE whole END * weight),
                            cpu_core_request_avg * (whole * weight)) AS cpu (used, requested)
 WHERE span > 0 -- Skip rows that are outside the active period or have no duration.
 GROUP BY subscription, hour, pricebook_id, share_seconds
 ORDER BY subscription_index, hour, book_id, share_seconds
