-- The currencies that a Subscription was billed in. Statements add assumed currencies and months that retention dropped.
SELECT coalesce(c.currency, book ->> 'currency', 'XXX')::text
  FROM subscription_charges AS c
  LEFT JOIN jsonb_array_elements(c.details -> 'books') AS book ON true
 WHERE c.cluster_id = @cluster_id AND c.subscription_uid = @uid
 UNION
SELECT s.currency
  FROM statements AS s
  JOIN statement_lines AS l USING (cluster_id, serial)
 WHERE s.cluster_id = @cluster_id AND (s.namespace = @namespace OR s.account_uid IS NOT NULL) AND l.subscription_uid = @uid
 UNION
SELECT currency
  FROM adjustments
 WHERE cluster_id = @cluster_id AND subscription_uid = @uid AND amount_micros <> 0
 ORDER BY 1
