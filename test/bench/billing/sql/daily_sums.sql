-- The baseline of bill --by day.
SELECT subscription_version_id, charge_source, currency, date_bin('24 hours', window_start, '2026-01-01Z'), sum(amount_micros)
  FROM subscription_charges
 WHERE cluster_id = 'bench' AND window_start >= '2026-01-01Z' AND window_start < '2026-02-01Z'
 GROUP BY 1, 2, 3, 4
