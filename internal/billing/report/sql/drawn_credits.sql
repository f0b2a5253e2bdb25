SELECT account_uid::text, term_id AS id, currency, -sum(amount_micros)::bigint AS amount
  FROM adjustments
 WHERE cluster_id = @cluster_id AND kind = 'prepaid'
 GROUP BY account_uid, term_id, currency
