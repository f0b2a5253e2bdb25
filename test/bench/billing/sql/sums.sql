-- The baseline of bill and close: the month's sums, without names, families or rounding.
SELECT subscription_version_id, charge_source, currency, sum(amount_micros)
  FROM subscription_charges
 WHERE cluster_id = 'bench' AND window_start >= '2026-01-01Z' AND window_start < '2026-02-01Z'
 GROUP BY 1, 2, 3
