-- The hours in which the PriceBooks @books priced usage, by Subscription, source and month.
SELECT c.subscription_uid::text AS uid, c.charge_source AS source, book.id AS book_id,
       array_agg(c.window_start ORDER BY c.window_start) AS hours
  FROM subscription_charges AS c
  JOIN unnest(@books::bigint[]) AS book (id)
    ON c.pricebook_id = book.id
    OR c.pricebook_id IS NULL AND c.details -> 'books' @> jsonb_build_array(jsonb_build_object('pricebookId', book.id))
 WHERE c.cluster_id = @cluster_id AND c.window_start >= @from AND c.window_start < @to AND c.quantity > 0
   AND (@uids::uuid[] IS NULL OR c.subscription_uid = ANY (@uids))
 GROUP BY c.subscription_uid, c.charge_source, book.id, date_trunc('month', c.window_start AT TIME ZONE 'UTC')
