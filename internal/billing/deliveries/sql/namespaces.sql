-- The history of each namespace name. Restores join namespaces into one account, and those without a recorded uid count
-- as one more.
WITH names AS (
    SELECT s.namespace, count(DISTINCT coalesce(a.account_uid::text, '')) > 1 AS reused,
           bool_and(s.deactivated_at IS NOT NULL OR s.deleted_at IS NOT NULL OR m.uid IS NOT NULL) AS vacated
      FROM (SELECT DISTINCT ON (uid) uid, namespace, deactivated_at, deleted_at
              FROM subscriptions
             WHERE cluster_id = @cluster_id
             ORDER BY uid, id DESC) AS s
      LEFT JOIN missing_subscriptions AS m ON m.cluster_id = @cluster_id AND m.uid = s.uid
      LEFT JOIN (
{{subscription_accounts}}
      ) AS a (uid, account_uid) ON a.uid = s.uid
     GROUP BY s.namespace
), addressed AS (
    SELECT s.namespace, array_agg(DISTINCT d.destination) AS addresses
      FROM deliveries AS d
      JOIN statements AS s USING (cluster_id, number)
     WHERE cluster_id = @cluster_id AND d.channel = 'mail' AND d.state <> 'superseded' AND s.account_uid IS NULL
     GROUP BY s.namespace
)
SELECT namespace AS name, reused, vacated, coalesce(addresses, '{}') AS addresses
  FROM names
  LEFT JOIN addressed USING (namespace)
