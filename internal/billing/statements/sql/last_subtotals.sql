-- The last statements of each account or namespace in each currency, summed by meter or else by kind.
WITH ranked AS (
    SELECT serial, period, account, account_uid, namespace, currency,
           rank() OVER (PARTITION BY account_uid, namespace, currency ORDER BY period DESC) AS age
      FROM statements
     WHERE cluster_id = @cluster_id
)
SELECT coalesce(s.account, '') AS account_name, coalesce(s.account_uid::text, '') AS account_uid, s.namespace, s.currency, s.period,
       coalesce(l.meter, l.kind) AS source, sum(l.amount_micros) * 0.000001 AS amount
  FROM ranked AS s
  JOIN statement_lines AS l ON l.cluster_id = @cluster_id AND l.serial = s.serial
 WHERE s.age = 1
 GROUP BY 1, 2, 3, 4, 5, 6
