SELECT source AS name, settings, exchange_rates AS rates, complete_after_seconds AS seconds, first_month IS NOT NULL AS cost_job, progress,
       (SELECT coalesce(jsonb_object_agg(to_char(d.period AT TIME ZONE 'UTC', 'YYYY-MM'), d.settings), '{}')
          FROM cloud_deliveries AS d
         WHERE d.cluster_id = @cluster_id AND d.source = @source AND d.settings IS NOT NULL AND d.period <= {{last_closed}}) AS closed
  FROM cloud_sources
 WHERE cluster_id = @cluster_id AND source = @source
