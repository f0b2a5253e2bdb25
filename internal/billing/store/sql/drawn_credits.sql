-- What the adjustments that are billed before @before, or all of them, take from each prepaid credit.
SELECT account_uid::text, term_id AS id, currency, -sum(amount_micros)::bigint AS amount
  FROM adjustments
 WHERE cluster_id = @cluster_id AND kind = 'prepaid' AND (@before::timestamptz IS NULL OR billing_period < @before)
 GROUP BY account_uid, term_id, currency
