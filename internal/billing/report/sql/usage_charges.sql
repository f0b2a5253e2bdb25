-- The usage charges of a day, in groups that each have one list of sources, one basis and one price.
SELECT c.subscription_version_id AS version_id, c.offering_version_id, c.charge_source AS source, coalesce(c.currency, 'XXX') AS currency,
       coalesce(c.pricebook_id, 0) AS book_id, c.amount::bigint, c.first, c.last
  FROM (SELECT subscription_version_id, offering_version_id, charge_source, currency, pricebook_id,
               sum(amount_micros) AS amount, min(window_start) AS first, max(window_start) AS last
          FROM subscription_charges AS c
{{selected_charges}}
           AND c.charge_source <> 'subscription' AND (c.pricebook_id IS NOT NULL OR c.details IS NULL)
         GROUP BY 1, 2, 3, 4, 5) AS c
 UNION ALL
-- The rare charges that several PriceBooks priced. Their parts are only weights, and are rounded up so that none vanishes.
SELECT c.subscription_version_id, c.offering_version_id, c.charge_source, coalesce(nullif(book.currency, ''), c.currency, 'XXX'),
       coalesce(book.id, 0), coalesce(ceil(book.quantity * book.price), c.amount_micros)::bigint, c.window_start, c.window_start
  FROM subscription_charges AS c
  LEFT JOIN ROWS FROM (jsonb_to_recordset(c.details -> 'books') AS ("pricebookId" bigint, currency text, quantity numeric, "unitPriceMicros" bigint))
       AS book (id, currency, quantity, price) ON true
{{selected_charges}}
   AND c.charge_source <> 'subscription' AND c.pricebook_id IS NULL AND c.details IS NOT NULL
