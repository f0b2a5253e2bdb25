-- A changed PriceBook gets a new row, so allocations keep the rates they were collected under.
INSERT INTO pricebooks (cluster_id, namespace, name, uid, generation, currency, cpu_hour_micros, spot_cpu_hour_micros,
                        ram_gb_hour_micros, spot_ram_gb_hour_micros, pv_gb_hour_micros, gpu_hour_micros,
                        network_gib_micros, custom_rates, content_hash, first_seen_at, example)
VALUES (@cluster_id, @namespace, @name, @uid, @generation, @currency, @cpuHour, @spotCPUHour, @ramGbHour, @spotRAMGbHour,
        @pvGbHour, @gpuHour, @networkGiB, nullif(@custom_rates::jsonb, 'null'), @content_hash, @first_seen_at, @example)
ON CONFLICT (cluster_id, uid, content_hash) DO NOTHING
RETURNING id;
