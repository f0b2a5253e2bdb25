-- The Subscriptions in scope with a name or uid, the most recently created first.
SELECT s.uid::text, s.namespace, s.name, max(s.id) AS version_id
  FROM subscriptions AS s
 WHERE s.cluster_id = @cluster_id
   AND (@namespaces::text[] IS NULL OR s.namespace = ANY (@namespaces))
   AND (@owned::uuid[] IS NULL OR s.uid = ANY (@owned))
   AND (s.namespace = @namespace AND s.name = @name
        OR s.uid = coalesce((SELECT r.original_uid
                               FROM subscription_restores AS r
                              WHERE r.cluster_id = @cluster_id AND r.uid = nullif(@uid, '')::uuid), nullif(@uid, '')::uuid))
 GROUP BY s.uid, s.namespace, s.name
 ORDER BY min(s.id) DESC
