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
{{billable_sums}},
       sum(cpu.used) FILTER (WHERE cpu_basis IN ('Request', 'Max')),
       sum(gpu_usage_avg * (whole * weight)) FILTER (WHERE gpu_basis IN ('Request', 'Max')),
       sum(ram_bytes_usage_avg * (whole * weight)) FILTER (WHERE ram_basis IN ('Request', 'Max')),
       NULL, NULL, NULL, NULL
{{billable_rows}}
 GROUP BY subscription, hour, pricebook_id, share_seconds
 ORDER BY subscription_index, hour, book_id, share_seconds
