-- One day of usage, which every day repeats. Rows are in the order in which hourly runs write them. The primes scatter
-- the usage between 0 and 2 cores, and 0 and 2 GB.
CREATE UNLOGGED TABLE day_usage AS
SELECT timestamptz '2026-01-01Z' + h * interval '1 hour' AS hour, id, uid, namespace, name,
       (id * 24 + h) * 7919 % 200000 * 0.00001 AS cores, ((id * 24 + h) * 15485863 % 2000000000)::numeric AS bytes
  FROM generate_series(0, 23) AS h, subscriptions
 ORDER BY hour, namespace, name;

CREATE UNLOGGED TABLE day_charges AS
SELECT hour, id, uid, source, price, book, div(used * price, unit)::bigint AS amount, div(used * 1e12, unit) * 1e-12 AS quantity
  FROM day_usage,
       LATERAL (VALUES ('subscription', 400000, NULL, 1, 1),
                       ('cpuHour', 31000, 1, cores, 1),
                       ('ramGbHour', 4200, 1, bytes, 1 << 30)) AS meters (source, price, book, used, unit)
 ORDER BY hour, id;

CALL repeat_daily('provider_allocations', $$
    INSERT INTO provider_allocations_2026_01 (cluster_id, aggregation, namespace, name, pod, container, controller, controller_kind,
           hour, alloc_start, alloc_end, collected_at, is_finalized, minutes, cpu_core_usage_avg, ram_bytes_usage_avg, pricebook_id, currency)
    SELECT 'bench', 'namespace,pod,container', namespace, namespace || '/' || name || '-0/main', name || '-0', 'main', name, 'deployment',
           hour + $1, hour + $1, hour + ($1 + '1 hour'), '2026-02-01Z', true, 60, cores, bytes, 1, 'EUR'
      FROM day_usage $$);

-- The totals that charge runs record. Only the last hour has unbilled usage, for which close reads its allocations.
INSERT INTO usage_claims (cluster_id, aggregation, hour, counted_at, meter, measured, unclaimed, unrated, unbilled, rules_applied, basis_applied)
SELECT 'bench', 'namespace,pod,container', hour + day * interval '24 hours', '2026-02-01Z', source, sum(quantity), 0, 0,
       CASE WHEN hour + day * interval '24 hours' < '2026-01-31 23:00Z' THEN '[]'::jsonb
            ELSE '[{"reason": "NoSubscription", "pricebookId": 1, "quantity": "1"}]' END, true, true
  FROM day_charges, generate_series(0, 30) AS day
 WHERE source <> 'subscription'
 GROUP BY hour, day, source;

CALL repeat_daily('subscription_charges', $$
    INSERT INTO subscription_charges_2026_01 (cluster_id, subscription_uid, subscription_version_id, offering_version_id,
           window_start, window_end, created_at, updated_at, finalized,
           charge_source, pricebook_id, currency, unit_price_micros, quantity, amount_micros)
    SELECT 'bench', uid, id, 1, hour + $1, hour + ($1 + '1 hour'), '2026-02-01Z', '2026-02-01Z', true,
           source, book, 'EUR', price, quantity, amount
      FROM day_charges $$);

-- The rows bypassed the triggers, so their sums are filled as after an upgrade.
INSERT INTO pending_charge_sums (cluster_id, month) VALUES ('bench', '2026-01-01Z');
