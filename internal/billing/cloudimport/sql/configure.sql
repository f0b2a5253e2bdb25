INSERT INTO cloud_sources AS s (cluster_id, source, first_month, complete_after_seconds, settings, exchange_rates)
VALUES (@cluster_id, @source, @first_month, @seconds, @settings, @rates)
    ON CONFLICT (cluster_id, source) DO UPDATE
   SET complete_after_seconds = excluded.complete_after_seconds, settings = excluded.settings, exchange_rates = excluded.exchange_rates,
       retired_at = CASE WHEN NOT @revive::boolean THEN s.retired_at END
