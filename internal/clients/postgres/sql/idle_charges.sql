-- The final charges of some Offering versions that idle cost is divided among. One that several PriceBooks priced counts
-- as the last one's.
SELECT subscription_version_id AS version_id, offering_version_id, window_start AS start, charge_source AS meter, quantity,
       coalesce(pricebook_id, (details #>> '{books,-1,pricebookId}')::bigint, 0) AS book_id, coalesce(currency, '') AS currency
  FROM subscription_charges
 WHERE cluster_id = @cluster_id AND window_start >= @from AND window_start < @to AND finalized AND charge_source = ANY (@meters::text[])
   AND offering_version_id = ANY (@offerings::bigint[]) AND (@uids::uuid[] IS NULL OR subscription_uid = ANY (@uids));
