-- Those of @months that are known never to have had a charge, so that dropping their partition has lost nothing.
SELECT month
  FROM unnest(@months::timestamptz[]) AS dropped (month)
 WHERE NOT EXISTS (SELECT FROM stored_charge_sums WHERE cluster_id = @cluster_id AND month = dropped.month AND position(B'1' IN hours) > 0)
   AND month NOT IN (SELECT month FROM pending_charge_sums WHERE cluster_id = @cluster_id)
   -- Rows that were dropped before schema 41 have no sums. Months are dropped oldest first, so an earlier one must have some.
   AND month > (SELECT min(month) FROM stored_charge_sums WHERE cluster_id = @cluster_id)
   -- That order has exceptions, so a statement must also have been certain to bill any such row. Retention keeps a month
   -- for at least 31 days, and from the first close on it keeps unbilled charges.
   AND month + interval '1416 hours' > (SELECT min(closed_at) FROM billing_periods WHERE cluster_id = @cluster_id) -- 28 + 31 days.
   AND NOT EXISTS (SELECT FROM statement_lines WHERE cluster_id = @cluster_id AND period = dropped.month AND kind = 'charge')
 ORDER BY month
