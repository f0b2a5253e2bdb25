-- The names that belong to several namespace accounts. Restores join namespaces into one account.
SELECT s.namespace
  FROM (SELECT DISTINCT uid, namespace FROM subscriptions WHERE cluster_id = @cluster_id) AS s
  JOIN (
{{subscription_accounts}}
  ) AS a (uid, account_uid) ON a.uid::text = s.uid::text
 GROUP BY s.namespace
HAVING count(DISTINCT a.account_uid) > 1
