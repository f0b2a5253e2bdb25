-- The Subscriptions that were created in the current holder of a namespace's name, or restored into it.
SELECT uid::text, min(activated_at) AS activated_at
  FROM subscriptions
 WHERE cluster_id = @cluster_id AND namespace = @name AND uid::text IN ({{owned}})
 GROUP BY uid
