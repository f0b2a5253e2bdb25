-- Whether the sums of @month can stand for its dropped rows, which are within its first @hours. They cannot
-- if rows were dropped before they were added up, or if an amount gets its currency from its rows.
SELECT coalesce(bool_or(position(B'1' IN hours) <= @hours::int), false)
       AND NOT EXISTS (SELECT FROM pending_charge_sums WHERE cluster_id = @cluster_id AND month = @month)
       AND coalesce(sum(amount_micros), 0) >= (SELECT coalesce(sum(exact_micros), 0)
                                                 FROM statement_lines
                                                WHERE cluster_id = @cluster_id AND period = @month AND kind = 'charge')
       AND bool_or(currency IN ('', 'XXX') AND amount_micros <> 0 AND (@uids::uuid[] IS NULL OR subscription_uid = ANY (@uids))) IS NOT TRUE
  FROM charge_sums
 WHERE cluster_id = @cluster_id AND month = @month
