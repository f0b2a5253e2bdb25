-- Sums of the final charges, with the first and last hour of each.
SELECT subscription_version_id, offering_version_id, charge_source AS source, coalesce(currency, '') AS currency,
       date_part('epoch', min(window_start))::bigint AS first, date_part('epoch', max(window_start))::bigint AS last,
       sum(amount_micros)::bigint AS amount, sum(quantity) AS quantity
  FROM subscription_charges
 WHERE cluster_id = @cluster_id AND window_start >= @from AND window_start < @to AND finalized
   AND (@uids::uuid[] IS NULL OR subscription_uid = ANY (@uids))
 GROUP BY subscription_version_id, offering_version_id, charge_source, currency
