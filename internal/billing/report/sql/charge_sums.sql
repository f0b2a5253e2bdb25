-- Keep this a single scan with few grouping columns, or the planner gives up the parallel hash aggregate.
SELECT c.subscription_version_id AS version_id, CASE WHEN @by_meter::boolean THEN c.charge_source ELSE '' END AS meter,
       coalesce(c.currency, 'XXX') AS currency, sum(c.amount_micros)::bigint AS amount,
       coalesce(sum(c.amount_micros) FILTER (WHERE NOT c.finalized), 0)::bigint AS provisional, @from::timestamptz AS time
  FROM subscription_charges AS c
{{selected_charges}}
 GROUP BY 1, 2, c.currency
