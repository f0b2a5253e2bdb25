-- Access to a namespace does not show the statement of a BillingAccount.
SELECT serial, number, namespace, coalesce(namespace_uid::text, '') AS namespace_uid, coalesce(account_uid::text, '') AS account_uid, currency
  FROM statements
 WHERE cluster_id = @cluster_id AND period = @from
   AND (@namespaces::text[] IS NULL OR account_uid IS NULL AND namespace = ANY (@namespaces))
   AND (@account_uid::uuid IS NULL OR account_uid = @account_uid)
