-- The quantities of billable_rows.sql on each Subscription's basis, scaled as usage.sql describes.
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
       sum(network_bytes * weight) AS "networkGb"
