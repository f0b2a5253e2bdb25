SELECT subscription_uid::text AS uid,
       window_start AS "window",
       charge_source AS source,
       amount_micros AS amount,
       quantity,
       unit_price_micros AS unit_price,
       exact_unit_price_micros AS exact_price,
       coalesce(currency, '')::text AS currency,
       coalesce(pricebook_id, 0)    AS book_id,
       finalized,
       subscription_version_id,
       offering_version_id,
       details
  FROM subscription_charges
 WHERE cluster_id = @cluster_id
   AND window_start >= @first_window
   AND window_start < @end_window
   AND (finalized OR NOT @only_final)
   AND (@uid = '' OR subscription_uid = nullif(@uid, '')::uuid)
 ORDER BY subscription_uid, window_start, charge_source;
