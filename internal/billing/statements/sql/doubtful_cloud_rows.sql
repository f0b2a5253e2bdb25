-- The late rows that another export may have too, in the deliveries that this close is the first to bill.
SELECT c.source, c.period AS month, c.currency::text, sum(c.row_count)::bigint AS rows, sum(c.amount) AS amount
  FROM cloud_export_costs AS c
  JOIN cloud_deliveries AS d USING (cluster_id, source, period)
 WHERE c.cluster_id = @cluster_id AND c.period <= @period AND c.overlap = 'doubtful' AND NOT c.excluded
   AND NOT EXISTS (SELECT FROM billing_periods AS p WHERE p.cluster_id = @cluster_id AND d.id = ANY (p.cloud_deliveries))
 GROUP BY 1, 2, 3
 ORDER BY 1, 2, 3
