SELECT u.uid::text AS uid, m.uid IS NOT NULL AS missing, coalesce(r.restores, 0) AS restores
  FROM unsettled_subscriptions AS u
  LEFT JOIN missing_subscriptions AS m USING (cluster_id, uid)
  LEFT JOIN (SELECT original_uid, count(*) AS restores
               FROM subscription_restores
              WHERE cluster_id = @cluster_id
              GROUP BY original_uid) AS r ON r.original_uid = u.uid
 WHERE u.cluster_id = @cluster_id;
