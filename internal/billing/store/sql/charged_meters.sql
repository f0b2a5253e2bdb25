-- The custom meters of the Offerings to which the scope has or had an activated Subscription.
SELECT DISTINCT jsonb_path_query(o.spec, '$.pricing.customMeters[*].name') #>> '{}' AS name
  FROM offerings AS o
  JOIN (SELECT DISTINCT offering_uid, offering_namespace, offering_name
          FROM subscriptions
         WHERE cluster_id = @cluster_id AND activated_at IS NOT NULL AND namespace = ANY (@namespaces::text[])
           AND (@owned::uuid[] IS NULL OR uid = ANY (@owned))) AS s
    ON s.offering_namespace = o.namespace AND s.offering_name = o.name AND coalesce(s.offering_uid, o.uid) = o.uid
 WHERE o.cluster_id = @cluster_id
