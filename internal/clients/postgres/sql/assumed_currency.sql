-- A scalar subquery for the --assume-currency that was given when a row c of subscription_charges was invoiced. If it
-- is NULL too, a part without a currency is in XXX, or ignored if its amount is zero.
SELECT closed.assumed_currency::text
  FROM billing_cutoffs AS cutoff
  JOIN billing_periods AS closed ON closed.cluster_id = cutoff.cluster_id AND closed.period = cutoff.period
 WHERE cutoff.cluster_id = c.cluster_id AND cutoff.subscription_uid = c.subscription_uid
   AND c.finalized AND c.window_start BETWEEN cutoff.first_hour AND cutoff.last_hour
