-- The exports that have rows of a billing month, its own first, with the sample that holds those rows.
SELECT period AS export, CASE WHEN period = @period THEN sample ELSE stray_sample END AS sample
  FROM cloud_exports
 WHERE cluster_id = @cluster_id AND source = @source
   AND period IN (SELECT export_period FROM cloud_export_costs WHERE cluster_id = @cluster_id AND source = @source AND period = @period)
 ORDER BY period <> @period, period
