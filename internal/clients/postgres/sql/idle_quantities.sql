-- The month's final quantities of each Subscription, through its cut-off.
SELECT c.subscription_uid::text AS uid, c.charge_source AS meter, coalesce(sum(c.quantity), 0) AS units,
       c.offering_version_id = ANY (@sharing::bigint[]) AS sharing
  FROM subscription_charges AS c
  JOIN billing_cutoffs AS cutoff USING (cluster_id, subscription_uid)
 WHERE c.cluster_id = @cluster_id AND c.window_start >= @from AND c.window_start < @to AND c.finalized
   AND c.charge_source = ANY (@meters::text[]) AND cutoff.period = @from AND c.window_start <= cutoff.last_hour
 GROUP BY 1, 2, 4;
