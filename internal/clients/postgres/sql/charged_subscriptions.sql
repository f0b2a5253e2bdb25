-- Every Subscription with a final charge or a watermark. Its latest versions are the fallback for hours without charges.
-- One that was never mirrored gets version 0, so that the audit reports its charges.
-- The recursive CTE is a skip scan of the primary key: it reads one charge per Subscription instead of thousands.
WITH RECURSIVE final AS (
    (SELECT subscription_uid
       FROM subscription_charges
      WHERE cluster_id = @cluster_id
        AND finalized
        AND (@uid = '' OR subscription_uid = nullif(@uid, '')::uuid)
      ORDER BY subscription_uid
      LIMIT 1)
     UNION ALL
    SELECT (SELECT subscription_uid
              FROM subscription_charges
             WHERE cluster_id = @cluster_id
               AND finalized
               AND (@uid = '' OR subscription_uid = nullif(@uid, '')::uuid)
               AND subscription_uid > final.subscription_uid
             ORDER BY subscription_uid
             LIMIT 1)
      FROM final
     WHERE subscription_uid IS NOT NULL
), charged AS (
    SELECT subscription_uid
      FROM subscription_watermarks
     WHERE cluster_id = @cluster_id
       AND (@uid = '' OR subscription_uid = nullif(@uid, '')::uuid)
     UNION
    SELECT subscription_uid
      FROM final
     WHERE subscription_uid IS NOT NULL
)
SELECT c.subscription_uid::text  AS uid,
       coalesce(s.namespace, '') AS namespace,
       coalesce(s.name, '')      AS name,
       coalesce(s.id, 0)         AS version_id,
       s.activated_at,
       s.deactivated_at,
       coalesce(o.id, 0) AS offering_version_id,
       w.finalized_through
  FROM charged AS c
  LEFT JOIN LATERAL (SELECT id, namespace, name, activated_at, deactivated_at, offering_uid, offering_namespace, offering_name
                       FROM subscriptions
                      WHERE cluster_id = @cluster_id AND uid = c.subscription_uid
                      ORDER BY id DESC
                      LIMIT 1) AS s ON true
  LEFT JOIN LATERAL (SELECT id
                       FROM offerings
                      WHERE cluster_id = @cluster_id
                        AND (uid = s.offering_uid
                             OR (s.offering_uid IS NULL AND namespace = s.offering_namespace AND name = s.offering_name))
                      ORDER BY id DESC
                      LIMIT 1) AS o ON true
  LEFT JOIN subscription_watermarks AS w ON w.cluster_id = @cluster_id AND w.subscription_uid = c.subscription_uid
 ORDER BY c.subscription_uid;
