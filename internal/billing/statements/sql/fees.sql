-- The fee and the active period of each Subscription that has a fee.
SELECT s.uid::text, s.activated_at, s.deactivated_at, o.fee::text
  FROM (SELECT max(id) AS id FROM subscriptions WHERE cluster_id = @cluster_id AND activated_at IS NOT NULL GROUP BY uid) AS newest
  JOIN subscriptions AS s ON s.cluster_id = @cluster_id AND s.id = newest.id
 CROSS JOIN LATERAL (SELECT spec #> '{pricing,subscriptionFee}' AS fee
                       FROM offerings
                      WHERE cluster_id = @cluster_id AND namespace = s.offering_namespace AND name = s.offering_name
                        AND uid = coalesce(s.offering_uid, uid)
                      ORDER BY id DESC
                      LIMIT 1) AS o
 WHERE o.fee IS NOT NULL
