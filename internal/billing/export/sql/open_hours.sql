-- The hours that a close would bill for each Subscription in scope: the month, and unbilled hours before it.
SELECT uid::text, coalesce(accounts.account_uid::text, '') AS namespace_uid,
       coalesce(late.first_hour, @from) AS first_hour, @to::timestamptz - interval '1 hour' AS last_hour
  FROM (SELECT DISTINCT uid
          FROM subscriptions
         WHERE cluster_id = @cluster_id AND (@namespaces::text[] IS NULL OR namespace = ANY (@namespaces))
           AND (@owned::uuid[] IS NULL OR uid = ANY (@owned))) AS s
  LEFT JOIN ({{subscription_accounts}}) AS accounts USING (uid)
  LEFT JOIN unnest(@late_uids::text[]::uuid[], @late_first::timestamptz[]) AS late (uid, first_hour) USING (uid)
