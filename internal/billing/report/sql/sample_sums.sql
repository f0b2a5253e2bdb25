-- Sums each Subscription's usage charges over its own range of hours. Only a sum without a currency is read again, to
-- split it by PriceBook.
SELECT sample.position - 1 AS index, whole.meter, coalesce(whole.currency, split.currency) AS currency,
       coalesce(split.amount, whole.amount)::bigint AS amount
  FROM unnest(@uids::uuid[], @from::timestamptz[], @to::timestamptz[]) WITH ORDINALITY AS sample (uid, first, until, position)
 CROSS JOIN LATERAL (SELECT c.charge_source AS meter, nullif(c.currency, 'XXX')::text AS currency, sum(c.amount_micros) AS amount
                       FROM subscription_charges AS c
                       {{sampled_charges}}
                      GROUP BY 1, 2) AS whole
  LEFT JOIN LATERAL (SELECT coalesce(part.currency, 'XXX') AS currency, sum(part.amount_micros) AS amount
                       FROM subscription_charges AS c CROSS JOIN LATERAL ({{charge_parts}}) AS part
                       {{sampled_charges}}
                        AND whole.currency IS NULL AND c.charge_source = whole.meter AND nullif(c.currency, 'XXX') IS NULL
                      GROUP BY 1) AS split ON true
