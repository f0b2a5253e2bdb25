-- What changes no amount keeps the id.
UPDATE cloud_deliveries AS d
   SET delivered_at = e.delivered_at, covered_until = least(e.covered_until, e.delivered_at), settings = e.settings
  FROM cloud_exports AS e
 WHERE d.cluster_id = @cluster_id AND d.source = @source AND d.period = @period
   AND e.cluster_id = d.cluster_id AND e.source = d.source AND e.period = d.period
