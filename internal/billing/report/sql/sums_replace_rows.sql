-- Those of @months whose sums can stand for their dropped rows. They cannot if rows were dropped before they were added up
-- or before the close, or if an amount gets its currency from its rows.
SELECT month
  FROM unnest(@months::timestamptz[]) AS dropped (month)
 CROSS JOIN LATERAL (SELECT sum(amount_micros) AS amount,
                            bool_or(currency IN ('', 'XXX') AND amount_micros <> 0
                                    AND (@uids::uuid[] IS NULL OR subscription_uid = ANY (@uids))) AS needs_rows
                       FROM stored_charge_sums
                      WHERE cluster_id = @cluster_id AND month = dropped.month) AS summed
  LEFT JOIN (SELECT period AS month, sum(exact_micros) AS amount
               FROM statement_lines
              WHERE cluster_id = @cluster_id AND period = ANY (@months) AND kind = 'charge'
              GROUP BY period) AS billed USING (month)
 WHERE NOT summed.needs_rows AND summed.amount >= coalesce(billed.amount, 0)
   AND month NOT IN (SELECT month FROM pending_charge_sums WHERE cluster_id = @cluster_id)
   AND month NOT IN (SELECT period FROM billing_periods WHERE cluster_id = @cluster_id AND waived @> '[{"reason": "DataDropped"}]')
   -- A late charge gives a month sums although its other rows were dropped earlier. If no statement shows that, a fee without
   -- a sum does, because it has a row in every hour.
   AND (billed.amount IS NOT NULL OR NOT EXISTS (
           SELECT s.uid
             FROM subscriptions AS s
             JOIN subscription_watermarks AS w ON w.cluster_id = @cluster_id AND w.subscription_uid = s.uid
             JOIN offerings AS o ON o.cluster_id = @cluster_id AND o.uid = s.offering_uid
            WHERE s.cluster_id = @cluster_id AND w.finalized_through >= dropped.month AND o.spec -> 'pricing' ? 'subscriptionFee'
            GROUP BY s.uid
           HAVING date_trunc('month', max(s.activated_at), 'UTC') <= dropped.month
              AND coalesce(min(s.deactivated_at), 'infinity') > greatest(max(s.activated_at), dropped.month)
           EXCEPT
           SELECT subscription_uid FROM stored_charge_sums WHERE cluster_id = @cluster_id AND month = dropped.month))
   -- The dropped rows of @last_month are in its first @hours, so sums that begin later are of other rows.
   AND (month < @last_month
        OR EXISTS (SELECT FROM stored_charge_sums
                    WHERE cluster_id = @cluster_id AND month = dropped.month AND position(B'1' IN hours) <= @hours::int
                   OFFSET 0))
 ORDER BY month
