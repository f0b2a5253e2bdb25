SELECT count(*) FILTER (WHERE NOT newest.deactivated) AS vanished,
       count(*) FILTER (WHERE newest.deactivated)     AS settling,
       count(*) FILTER (WHERE u.uid IS NULL)          AS settled
  FROM missing_subscriptions AS m
  LEFT JOIN unsettled_subscriptions AS u USING (cluster_id, uid)
  LEFT JOIN LATERAL (SELECT s.deactivated_at IS NOT NULL AS deactivated
                       FROM subscriptions AS s
                      WHERE s.cluster_id = u.cluster_id AND s.uid = u.uid
                      ORDER BY s.id DESC
                      LIMIT 1) AS newest ON true
 WHERE m.cluster_id = @cluster_id;
