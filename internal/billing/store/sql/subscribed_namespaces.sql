-- The newest labels of the namespaces with a Subscription to one of the Offerings, and when these were active.
-- A version that a collector recorded has no labels.
SELECT labels, min(activated_at) AS activated_at, CASE WHEN every(ended_at IS NOT NULL) THEN max(ended_at) END AS ended_at
  FROM (SELECT (array_agg(namespace_labels ORDER BY id DESC) FILTER (WHERE namespace_labels NOT IN ('{}', 'null')))[1] AS labels,
               min(activated_at) AS activated_at,
               (array_agg(coalesce(deactivated_at, deleted_at) ORDER BY id DESC))[1] AS ended_at
          FROM subscriptions
         WHERE cluster_id = @cluster_id AND offering_uid = ANY (@offerings::uuid[])
         GROUP BY uid) AS subscribed
 WHERE labels IS NOT NULL AND activated_at IS NOT NULL
 GROUP BY labels
