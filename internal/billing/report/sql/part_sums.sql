-- The columns of charge_sums.sql for the charges without a single currency.
SELECT c.subscription_version_id AS version_id, c.charge_source AS meter,
       coalesce(part.currency, ({{assumed_currency}}), 'XXX') AS currency, sum(part.amount_micros)::bigint AS amount,
       coalesce(sum(part.amount_micros) FILTER (WHERE NOT c.finalized), 0)::bigint AS provisional, @from::timestamptz AS time
  FROM subscription_charges AS c CROSS JOIN LATERAL ({{charge_parts}}) AS part
{{selected_charges}}
   AND (c.currency IS NULL OR c.currency = 'XXX') AND c.amount_micros <> 0
 GROUP BY 1, 2, 3
