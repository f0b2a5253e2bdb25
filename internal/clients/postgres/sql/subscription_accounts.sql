-- The account of each Subscription whose namespace uid is recorded. The argument is @cluster_id.
SELECT bound.subscription_uid AS uid, coalesce(joined.account_uid, bound.namespace_uid) AS account_uid
  FROM subscription_namespaces AS bound
  LEFT JOIN ({{namespace_accounts}}) AS joined USING (namespace_uid)
 WHERE bound.cluster_id = @cluster_id
