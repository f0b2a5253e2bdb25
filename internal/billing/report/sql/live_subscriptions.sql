-- The Subscriptions that are not released, and the budgets of the activated ones. A missing
-- Subscription can have the name of a newer one, which replaces it here.
SELECT DISTINCT ON (s.namespace, s.name) s.uid::text, s.namespace, s.name,
       CASE WHEN s.activated_at IS NOT NULL THEN s.spec -> 'budget' END AS budget
  FROM (SELECT min(id) AS first, max(id) AS newest FROM subscriptions WHERE cluster_id = @cluster_id GROUP BY uid) AS ids
  JOIN subscriptions AS s ON s.cluster_id = @cluster_id AND s.id = ids.newest
 WHERE s.deleted_at IS NULL
 ORDER BY s.namespace, s.name, ids.first DESC
