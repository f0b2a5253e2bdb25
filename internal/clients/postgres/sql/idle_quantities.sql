-- The month's final quantities of each Subscription. @uids and @last are their cut-offs, which @all_hours ignores.
SELECT c.subscription_uid::text AS uid, max(c.subscription_version_id) AS version_id, c.charge_source AS meter,
       coalesce(sum(c.quantity), 0) AS units, c.offering_version_id = ANY (@sharing::bigint[]) AS sharing
  FROM subscription_charges AS c
  LEFT JOIN unnest(@uids::text[]::uuid[], @last::timestamptz[]) AS cutoff (uid, last_hour) ON cutoff.uid = c.subscription_uid
 WHERE c.cluster_id = @cluster_id AND c.window_start >= @from AND c.window_start < @to AND c.finalized
   AND c.charge_source = ANY (@meters::text[]) AND (@all_hours::boolean OR c.window_start <= cutoff.last_hour)
 GROUP BY c.subscription_uid, c.charge_source, 5
 ORDER BY 1, 3, 5;
