-- The hours that a close billed for each Subscription in scope.
SELECT subscription_uid::text AS uid, coalesce(namespace_uid::text, '') AS namespace_uid, first_hour, last_hour
  FROM billing_cutoffs
 WHERE cluster_id = @cluster_id AND period = @from AND (@owned::uuid[] IS NULL OR subscription_uid = ANY (@owned))
   AND (@namespaces::text[] IS NULL
        OR subscription_uid IN (SELECT uid FROM subscriptions WHERE cluster_id = @cluster_id AND namespace = ANY (@namespaces)))
