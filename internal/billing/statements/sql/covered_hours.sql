-- The hours that a close is responsible for: those after the previous cut-off, through its own. Starting at first_hour
-- instead would miss a charge that was inserted between two closes' ranges.
SELECT subscription_uid::text, coalesce(max(last_hour) FILTER (WHERE period < @period) + interval '1 hour', 'epoch'),
       max(last_hour) FILTER (WHERE period = @period)
  FROM billing_cutoffs
 WHERE cluster_id = @cluster_id AND period <= @period AND (@uid = '' OR subscription_uid::text = @uid)
 GROUP BY subscription_uid
HAVING max(period) = @period
