-- A Subscription that was first recorded before its namespace was created belongs to an earlier namespace of that name.
INSERT INTO subscription_namespaces (cluster_id, subscription_uid, namespace_uid)
SELECT @cluster_id, s.uid, live.uid::uuid
  FROM (SELECT uid, namespace, min(valid_from) AS first_recorded
          FROM subscriptions
         WHERE cluster_id = @cluster_id
         GROUP BY uid, namespace) AS s
  JOIN unnest(@names::text[], @uids::text[], @created::timestamptz[]) AS live (name, uid, created_at) ON live.name = s.namespace
 WHERE s.first_recorded >= live.created_at
   AND s.first_recorded <= @listed_at
 ORDER BY s.uid
    ON CONFLICT DO NOTHING;
