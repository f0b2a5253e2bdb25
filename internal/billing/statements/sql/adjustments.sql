-- The caller appends a condition. Ids are unique per cluster, so the namespace scope does not apply.
SELECT a.id, a.kind, a.subscription_uid::text AS uid, v.namespace, v.name, coalesce(a.meter, '') AS meter,
       to_char(a.period, 'YYYY-MM') AS period, to_char(a.billing_period, 'YYYY-MM') AS billing_period, a.currency,
       a.amount_micros AS amount, a.reason, coalesce(a.reverses, '') AS reverses, a.created_at AT TIME ZONE 'UTC' AS created_at,
       a.database_role, a.subscription_version_id AS version_id
  FROM adjustments AS a
  JOIN subscriptions AS v ON v.cluster_id = a.cluster_id AND v.id = a.subscription_version_id
 WHERE a.cluster_id = @cluster_id
