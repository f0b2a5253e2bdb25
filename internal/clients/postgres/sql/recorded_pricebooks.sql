SELECT id, currency::text AS currency,
       jsonb_strip_nulls(jsonb_build_object('cpuHour', cpu_hour_micros, 'gpuHour', gpu_hour_micros, 'ramGbHour', ram_gb_hour_micros,
                                            'pvGbHour', pv_gb_hour_micros, 'networkGb', network_gib_micros)) AS rates,
       custom_rates AS custom, example
  FROM pricebooks
 WHERE cluster_id = @cluster_id;
