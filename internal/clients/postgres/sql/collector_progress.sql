-- When each collector last wrote, in business time, and how far the records reach. A charge run rewrites the hour in
-- progress even when no watermark can advance.
SELECT ledger.first_hour,
       ledger.last_hour,
       ledger.first_cluster_hour,
       ledger.collected_at,
       greatest(marks.updated_at,
                (SELECT updated_at
                   FROM subscription_charges
                  WHERE cluster_id = @cluster_id
                    AND NOT finalized
                    AND window_start >= coalesce(marks.finalized_through, '-infinity')
                  ORDER BY window_start DESC
                  LIMIT 1)) AS charged_at,
       (SELECT min(window_start) FROM subscription_charges WHERE cluster_id = @cluster_id) AS first_charge
  FROM (SELECT min(hour) FILTER (WHERE aggregation = @aggregation) AS first_hour,
               max(hour) FILTER (WHERE aggregation = @aggregation) AS last_hour,
               max(updated_at) FILTER (WHERE aggregation = @aggregation) AS collected_at,
               min(hour) AS first_cluster_hour
          FROM allocation_hours
         WHERE cluster_id = @cluster_id) AS ledger,
       (SELECT max(updated_at) AS updated_at, max(finalized_through) AS finalized_through
          FROM subscription_watermarks
         WHERE cluster_id = @cluster_id) AS marks;
