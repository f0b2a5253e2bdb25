-- Every Subscription in scope. Its parent is the first one recorded from activation on, so an orphan keeps its place.
SELECT s.uid::text, s.namespace, s.name, s.offering_namespace || '/' || s.offering_name AS offering,
       coalesce(restored.original_uid, linked.parent_uid)::text AS parent_uid,
       CASE WHEN s.deleted_at IS NOT NULL THEN 'released' WHEN s.deactivated_at IS NOT NULL THEN 'ended' ELSE 'active' END AS state
  FROM (SELECT max(id) AS newest, min(id) FILTER (WHERE activated_at IS NOT NULL AND parent_uid IS NOT NULL) AS linked
          FROM subscriptions
         WHERE cluster_id = @cluster_id AND (@namespaces::text[] IS NULL OR namespace = ANY (@namespaces))
           AND (@owned::uuid[] IS NULL OR uid = ANY (@owned))
         GROUP BY uid) AS ids
  JOIN subscriptions AS s ON s.cluster_id = @cluster_id AND s.id = ids.newest
  LEFT JOIN subscriptions AS linked ON linked.cluster_id = @cluster_id AND linked.id = ids.linked
  LEFT JOIN subscription_restores AS restored ON restored.cluster_id = @cluster_id AND restored.uid = linked.parent_uid
