-- A lateral subquery over a row c of subscription_charges. It is slow, so apply it only to rows without a currency (a
-- fee without an active PriceBook, or usage priced in several) or, if unit prices matter, to rows with details.books.
--
-- A charge that several PriceBooks priced has one part per PriceBook: quantity times price, rounded down, with the rest
-- in the last. Any other charge is its own only part. The code XXX means no currency.
SELECT nullif(c.currency, 'XXX')::text AS currency, c.amount_micros, c.quantity, c.unit_price_micros,
       coalesce((c.details ->> 'used')::numeric, c.quantity) AS used
 WHERE c.details -> 'books' IS NULL
UNION ALL
SELECT nullif(nullif(book.currency, ''), 'XXX'),
       (floor(book.quantity * book.price)
        + CASE WHEN book.position = count(*) OVER ()
               THEN c.amount_micros - sum(floor(book.quantity * book.price)) OVER ()
               ELSE 0 END)::bigint,
       book.quantity, book.price, coalesce(book.used, book.quantity)
  FROM ROWS FROM (jsonb_to_recordset(c.details -> 'books') AS (currency text, quantity numeric, "unitPriceMicros" bigint, used numeric))
       WITH ORDINALITY AS book (currency, quantity, price, used, position)
 WHERE c.details -> 'books' IS NOT NULL
