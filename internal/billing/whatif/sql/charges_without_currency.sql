-- The columns of charges.sql for each row that has no single currency. Usage has its currencies in details. A fee
-- takes the one that was assumed when its month was closed.
SELECT c.subscription_version_id, c.offering_version_id, c.charge_source AS source, coalesce(p.assumed_currency, 'XXX') AS currency,
       date_part('epoch', c.window_start)::bigint AS first, date_part('epoch', c.window_start)::bigint AS last,
       c.amount_micros AS amount, c.quantity, c.details
  FROM subscription_charges AS c
  LEFT JOIN billing_cutoffs AS b
    ON b.cluster_id = c.cluster_id AND b.subscription_uid = c.subscription_uid AND c.window_start BETWEEN b.first_hour AND b.last_hour
  LEFT JOIN billing_periods AS p ON p.cluster_id = b.cluster_id AND p.period = b.period
 WHERE c.cluster_id = @cluster_id AND c.window_start >= @from AND c.window_start < @to AND c.finalized AND c.currency IS NULL
   AND (@uids::uuid[] IS NULL OR c.subscription_uid = ANY (@uids))
