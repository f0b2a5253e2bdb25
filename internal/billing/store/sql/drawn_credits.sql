-- What each month takes from each prepaid credit, in the adjustments that are billed before @before or in all of them.
SELECT account_uid::text, term_id AS id, currency, period AS month, -sum(amount_micros)::bigint AS amount
  FROM adjustments
 WHERE cluster_id = @cluster_id AND kind = 'prepaid' AND (@before::timestamptz IS NULL OR billing_period < @before)
 GROUP BY account_uid, term_id, currency, period
