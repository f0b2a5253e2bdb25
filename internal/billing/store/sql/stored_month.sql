-- The columns of sum_month.sql from the stored sums. The hours stand for first, last and rows.
SELECT subscription_uid::text AS uid, subscription_version_id AS version_id, charge_source AS meter, currency, finalized AS final,
       amount_micros::bigint AS amount, hours,
       CASE WHEN charge_source <> ALL (@unweighed::text[]) THEN quantity END AS quantity,
       CASE WHEN @priced::boolean THEN nullif(unit_price_micros, -1) END AS unit_price, @priced AND unit_price_micros >= 0 AS has_price
  FROM charge_sums
 WHERE cluster_id = @cluster_id AND month = @from AND (@uids::uuid[] IS NULL OR subscription_uid = ANY (@uids))
