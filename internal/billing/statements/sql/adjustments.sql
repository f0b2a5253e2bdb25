-- The caller appends a condition. Ids are unique per cluster, so the namespace scope does not apply.
SELECT a.id, a.kind, a.subscription_uid::text, v.namespace, v.name, coalesce(a.meter, ''), to_char(a.period, 'YYYY-MM'),
       to_char(a.billing_period, 'YYYY-MM'), a.currency, a.amount_micros, a.reason, coalesce(a.reverses, ''),
       a.created_at AT TIME ZONE 'UTC', a.database_role, a.subscription_version_id
  FROM adjustments AS a
  JOIN subscriptions AS v ON v.cluster_id = a.cluster_id AND v.id = a.subscription_version_id
 WHERE a.cluster_id = @cluster_id
