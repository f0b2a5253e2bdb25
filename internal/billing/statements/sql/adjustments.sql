-- The caller appends a condition. Ids are unique per cluster, so the namespace scope does not apply.
SELECT a.id, a.kind, coalesce(a.subscription_uid::text, '') AS uid, coalesce(v.namespace, '') AS namespace, coalesce(v.name, '') AS name,
       coalesce(split_part(a.meter, '/', 1), '') AS meter, coalesce(substring(a.meter FROM '/(.*)'), '') AS class,
       a.period, a.billing_period, a.currency,
       a.amount_micros AS amount, a.reason, coalesce(a.reverses, '') AS reverses, a.created_at AT TIME ZONE 'UTC' AS created_at,
       a.database_role, coalesce(a.subscription_version_id, 0) AS version_id, a.quantity, coalesce(a.term_id, '') AS term_id,
       coalesce(a.account, '') AS account_name, coalesce(a.account_uid::text, '') AS account_uid
  FROM adjustments AS a
  LEFT JOIN subscriptions AS v ON v.cluster_id = a.cluster_id AND v.id = a.subscription_version_id
 WHERE a.cluster_id = @cluster_id
