SELECT account_uid::text, currency, total_micros AS amount
  FROM statements
 WHERE cluster_id = @cluster_id AND period = @period AND account_uid IS NOT NULL
