-- The fee and the active period of each Subscription that has a fee.
SELECT s.uid::text, s.activated_at, s.deactivated_at, o.fee::text
  FROM (SELECT max(id) AS id FROM subscriptions WHERE cluster_id = @cluster_id AND activated_at IS NOT NULL GROUP BY uid) AS newest
  JOIN subscriptions AS s ON s.cluster_id = @cluster_id AND s.id = newest.id
  JOIN (SELECT DISTINCT ON (uid) uid, spec #> '{pricing,subscriptionFee}' AS fee
          FROM offerings
         WHERE cluster_id = @cluster_id
         ORDER BY uid, id DESC) AS o ON o.uid = s.offering_uid
 WHERE o.fee IS NOT NULL
