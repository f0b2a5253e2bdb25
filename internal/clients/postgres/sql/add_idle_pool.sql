INSERT INTO idle_pools (cluster_id, period, meter, currency, idle_micros, measured, billed)
VALUES (@cluster_id, @period, @meter, @currency, @idle_micros, @measured, @billed);
