-- The Subscriptions of the accounts to which the namespaces with the given uids belong.
WITH joined AS MATERIALIZED (
{{namespace_accounts}}
), bound AS (
    SELECT subscription_uid AS uid
      FROM subscription_namespaces
     WHERE cluster_id = @cluster_id
       AND namespace_uid = ANY (@namespace_uids::uuid[] || ARRAY(
               SELECT other.namespace_uid
                 FROM joined AS own
                 JOIN joined AS other USING (account_uid)
                WHERE own.namespace_uid = ANY (@namespace_uids::uuid[])))
)
SELECT uid::text FROM bound
 UNION
-- Earlier releases linked objects across accounts without evidence. Such an object has no other charges than its record's,
-- unless that had already been deleted.
SELECT r.original_uid::text
  FROM bound
  JOIN subscription_restores AS r ON r.cluster_id = @cluster_id AND r.uid = bound.uid
 WHERE NOT EXISTS (SELECT FROM subscriptions AS s
                    WHERE s.cluster_id = @cluster_id AND s.uid = r.original_uid AND s.deleted_at <= r.restored_at)
