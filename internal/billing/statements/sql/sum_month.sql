-- The charges of a month in one scan. The uid is joined afterwards: grouping by it too inflates the planner's estimate
-- of the groups, which rules out parallel aggregation.
SELECT v.uid::text, c.subscription_version_id, c.charge_source, coalesce(c.currency, ''), c.finalized,
       c.amount::bigint, c.first_hour, c.last_hour, c.row_count
  FROM (SELECT subscription_version_id, charge_source, currency, finalized, sum(amount_micros) AS amount,
               min(window_start) AS first_hour, max(window_start) AS last_hour, count(*) AS row_count
          FROM subscription_charges
         WHERE cluster_id = @cluster_id AND window_start >= @from AND window_start < @to
         GROUP BY 1, 2, 3, 4) AS c
  JOIN subscriptions AS v ON v.cluster_id = @cluster_id AND v.id = c.subscription_version_id
