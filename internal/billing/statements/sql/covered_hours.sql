-- The hours that a close is responsible for: those after the previous cut-off, through its own. Starting at first_hour
-- instead would miss a charge that was inserted between two closes' ranges.
SELECT subscription_uid::text AS uid,
       coalesce(max(last_hour) FILTER (WHERE period < @period) + interval '1 hour', 'epoch') AS first_hour,
       max(last_hour) FILTER (WHERE period = @period) AS last_hour
  FROM billing_cutoffs
 WHERE cluster_id = @cluster_id AND period <= @period AND (@uid = '' OR subscription_uid::text = @uid)
 GROUP BY subscription_uid
HAVING max(period) = @period
