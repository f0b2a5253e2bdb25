SELECT e.source, e.delivered_at, e.checked_at, e.covered_until, e.row_count AS rows, e.tagged_rows, e.stray_rows, e.digest, e.settings, e.sample, e.ends, e.replaced,
       s.retired_at IS NOT NULL AS retired, e.period <= {{last_closed}} AS closed
  FROM cloud_exports AS e
  JOIN cloud_sources AS s USING (cluster_id, source)
 WHERE e.cluster_id = @cluster_id AND e.period = @period
 ORDER BY e.source
