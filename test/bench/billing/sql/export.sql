-- The baseline of export: the 60 columns of FOCUS 1.2 for the closed month, by day. It handles only
-- what this data set has: no adjustments, no late charges and one PriceBook. Rows are sorted before they are widened.
WITH entries AS (
    SELECT uid, day, day + '24 hours' AS until, meter, currency, price * 1e-6 AS price, amount * 1e-6 AS amount,
           CASE WHEN meter = 'subscription' THEN div(amount * 1e12, price) * 1e-12 ELSE quantity END AS quantity, version
      FROM generate_series(timestamptz '2026-01-01Z', '2026-01-31Z', '24 hours') AS day,
           LATERAL (SELECT subscription_uid, subscription_version_id, charge_source, currency, unit_price_micros, sum(amount_micros), sum(quantity)
                      FROM subscription_charges
                     WHERE cluster_id = 'bench' AND finalized AND window_start >= day AND window_start < day + '24 hours'
                     GROUP BY 1, 2, 3, 4, 5) AS sums (uid, version, meter, currency, price, amount, quantity)
     UNION ALL
    SELECT subscription_uid, period, '2026-02-01Z', NULL, 'EUR', NULL, (amount_micros - exact_micros) * 1e-6, NULL, subscription_version_id
      FROM statement_lines
     WHERE amount_micros <> exact_micros
     ORDER BY version, day
), versions AS MATERIALIZED (
    SELECT id AS version, namespace, name, offering_namespace || '/' || offering_name AS offering, offering_uid::text, number,
           namespace_uid, replace(labels::text, ' ', '') AS tags, compatibility_root, tenant
      FROM subscriptions JOIN statements USING (namespace)
)
SELECT NULL, amount, concat_ws('/', 'bench', namespace, namespace_uid), namespace, 'Namespace', currency, '2026-02-01T00:00:00Z', '2026-01-01T00:00:00Z', NULL, NULL,
       CASE WHEN usage THEN 'Usage' WHEN charge THEN 'Purchase' ELSE 'Adjustment' END, NULL, coalesce(meter || ' of ' || offering, 'rounding'),
       CASE WHEN usage THEN 'Usage-Based' WHEN charge THEN 'Recurring' ELSE 'One-Time' END,
       to_char(until, 'YYYY-MM-DD"T"HH24:MI:SS"Z"'), to_char(day, 'YYYY-MM-DD"T"HH24:MI:SS"Z"'), NULL, NULL, NULL, NULL, NULL, NULL, NULL,
       CASE WHEN usage THEN quantity END, CASE WHEN usage THEN unit END, list_cost, price, amount, number, 'bench', list_cost, price,
       CASE WHEN charge THEN 'Standard' END, currency, price, amount, price, quantity, unit, 'bench', 'bench', NULL, NULL,
       uid, namespace || '/' || name, 'Subscription', 'Compute', offering, 'Containers',
       offering_uid || '/' || meter, meter, NULL, offering_uid || '/' || meter,
       uid, name, 'Subscription', CASE WHEN charge THEN tags END, 'false', compatibility_root, tenant
  FROM entries
  LEFT JOIN versions USING (version),
       LATERAL (SELECT meter IS NOT NULL, meter <> 'subscription', coalesce(price * quantity, round(amount, 18)),
                       CASE meter WHEN 'subscription' THEN 'Units' WHEN 'cpuHour' THEN 'Core-Hours' WHEN 'ramGbHour' THEN 'GiB-Hours' END
               ) AS derived (charge, usage, list_cost, unit)
