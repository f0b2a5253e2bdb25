-- Whether two Subscriptions are in different namespaces of one account.
SELECT count(DISTINCT namespace_uid) = 2 AND count(DISTINCT joined.account_uid) = 1
  FROM subscription_namespaces AS bound
  JOIN ({{namespace_accounts}}) AS joined USING (namespace_uid)
 WHERE bound.cluster_id = @cluster_id AND bound.subscription_uid = ANY (@uids::text[]::uuid[]);
