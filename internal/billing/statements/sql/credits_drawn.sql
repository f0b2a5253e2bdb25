-- What the statements before @to take from each prepaid credit.
SELECT account_uid::text, term_id AS id, currency, -sum(amount_micros)::bigint AS amount
  FROM adjustments
 WHERE cluster_id = @cluster_id AND kind = 'prepaid' AND billing_period < @to
 GROUP BY account_uid, term_id, currency
