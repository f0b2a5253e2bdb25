-- The Subscription versions in scope, oldest first.
SELECT s.id, s.deleted_at, s.uid::text, s.namespace, coalesce(owner.account_uid::text, '') AS namespace_uid, s.valid_from, s.activated_at, s.deactivated_at,
       coalesce(s.offering_uid::text, '') AS offering_uid, s.offering_namespace || '/' || s.offering_name AS offering,
       CASE WHEN @with_labels::boolean THEN coalesce(s.namespace_labels::text, 'null') ELSE 'null' END AS labels_json
  FROM subscriptions AS s
  LEFT JOIN ({{subscription_accounts}}) AS owner ON owner.uid = s.uid
 WHERE s.cluster_id = @cluster_id AND (@namespaces::text[] IS NULL OR s.namespace = ANY (@namespaces))
   AND (@owned::uuid[] IS NULL OR s.uid = ANY (@owned))
 ORDER BY s.id
