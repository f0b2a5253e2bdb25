-- The most that an account was billed in one month, by currency: on a statement before what reduces it, in the charges of its
-- Subscriptions, or in the amounts of its own that were not reversed.
SELECT currency, max(amount)::bigint AS amount
  FROM (SELECT s.currency::text, sum(greatest(l.exact_micros, 0)) AS amount
          FROM statements AS s
          JOIN statement_lines AS l USING (cluster_id, serial)
         WHERE s.cluster_id = @cluster_id AND s.account_uid = @account
         GROUP BY s.serial, s.currency
         UNION ALL
        SELECT currency::text, sum(amount_micros)
          FROM charge_sums
         WHERE cluster_id = @cluster_id AND subscription_uid = ANY (@uids::uuid[]) AND currency NOT IN ('', 'XXX')
         GROUP BY month, charge_sums.currency
         UNION ALL
        SELECT currency::text, sum(amount_micros)
          FROM adjustments
         WHERE cluster_id = @cluster_id AND account_uid = @account AND kind = 'fee'
         GROUP BY period, adjustments.currency
        HAVING sum(amount_micros) <> 0) AS months
 GROUP BY currency
