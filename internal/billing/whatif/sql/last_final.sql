-- The last final hour of each Subscription in a month, or NULL.
SELECT (SELECT max(window_start)
          FROM subscription_charges
         WHERE cluster_id = @cluster_id AND subscription_uid = s.uid AND window_start >= @from AND window_start < @to AND finalized)
  FROM unnest(@uids::uuid[]) WITH ORDINALITY AS s (uid, position)
 ORDER BY s.position
