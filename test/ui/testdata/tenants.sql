-- Twenty invented tenants, charged from December 2026 until noon on 19 February 2027. Usage
-- has a row every six hours, to keep the test short. The database's fee is monthly, and the others are daily.
CREATE TEMPORARY TABLE members AS
SELECT row_number() OVER (ORDER BY t.n, p.part) AS id, t.n, t.tenant, p.part, p.offering, p.fee, p.cpu, p.ram, p.gpu, p.pv, p.net,
       md5(t.tenant || p.part)::uuid AS uid, md5(t.tenant || p.parent)::uuid AS parent_uid,
       t.tenant || p.suffix AS namespace,
       CASE t.tenant WHEN 'vantage' THEN 'USD' ELSE 'EUR' END AS currency,
       9.0 / (t.n + 2) AS size,
       CASE t.n WHEN 9 THEN '2027-02-08' WHEN 14 THEN '2027-01-12' ELSE '2026-12-01' END::timestamptz AS activated_at,
       CASE WHEN p.part = 'staging' AND t.n = 4 THEN '2027-02-10' END::timestamptz AS ended_at
  FROM unnest('{payments,search,checkout,analytics,logistics,identity,catalog,mobile,assistant,support,marketing,
                warehouse,vantage,pricing,reviews,messaging,fraud,partners,intranet,research}'::text[]) WITH ORDINALITY AS t (tenant, n)
  JOIN (VALUES ('platform', NULL,       '',     'platform-standard', 12,  70, 260, 0, 900,  4,   1),
               ('postgres', 'platform', '',     'managed-postgres',  186, 16, 96,  0, 4000, 0,   2),
               ('backup',   'postgres', '',     'database-backup',   1.5, 0,  0,   0, 6000, 0,   6),
               ('staging',  'platform', '-dev', 'platform-basic',    3,   20, 64,  0, 0,    0.5, 4),
               ('training', 'platform', '',     'gpu-pool',          5,   8,  48,  2, 0,    0,   9)
       ) AS p (part, parent, suffix, offering, fee, cpu, ram, gpu, pv, net, every) ON t.n % p.every = 0 OR t.n = 1;

INSERT INTO offerings (cluster_id, id, generation, valid_from, uid, namespace, name, content_hash, spec) OVERRIDING SYSTEM VALUE
SELECT 'default', id, 1, activated_at, md5(offering || currency)::uuid, 'catalogue', offering, id,
       jsonb_build_object('pricing', jsonb_build_object('subscriptionFee',
           jsonb_build_object('tickAlignment', CASE part WHEN 'postgres' THEN 'MonthBoundary' ELSE 'DayBoundary' END, 'period', '1',
                              'priceMicros', (fee * 1e6)::bigint, 'currency', currency)))
  FROM members;

INSERT INTO subscriptions (cluster_id, id, generation, valid_from, activated_at, deactivated_at, uid, parent_uid, namespace, name,
                           offering_uid, offering_namespace, offering_name, content_hash, namespace_labels, labels, spec) OVERRIDING SYSTEM VALUE
SELECT 'default', id, 1, activated_at, activated_at, ended_at, uid, parent_uid, namespace, tenant || '-' || part,
       md5(offering || currency)::uuid, 'catalogue', offering, id,
       jsonb_build_object('stakater.com/tenant', tenant),
       jsonb_build_object('cost-center', 'cc-' || 4100 + n % 4 * 100),
       CASE WHEN part = 'platform' AND n <= 8 THEN jsonb_build_object('budget', jsonb_build_object('currency', 'EUR',
           'amountMicros', ('{20000,7500,5000,2500,4000,5000,2800,4000}'::bigint[])[n] * 1000000)) ELSE '{}' END
  FROM members;

INSERT INTO subscription_charges (cluster_id, subscription_uid, subscription_version_id, offering_version_id, window_start, window_end,
                                  created_at, updated_at, charge_source, quantity, unit_price_micros, amount_micros, currency, finalized)
SELECT 'default', uid, id, id, h, h + '1h', h, h, meter, quantity, price, floor(quantity * price), currency, h < '2027-02-19 11:00'
  FROM members,
       generate_series(activated_at + '5h', coalesce(ended_at, '2027-02-19 11:00'), '6h') AS h,
       -- Usage has a trend, quiet weekends and noise.
       LATERAL (SELECT 6 * size * (1 + extract(epoch FROM h - '2027-01-01') / 86400 * (n * 7 % 9 - 3) / 900)) AS t (trend),
       LATERAL (SELECT trend * CASE WHEN extract(isodow FROM h) > 5 THEN 0.62 ELSE 1 END * (0.7 + get_byte(sha256((tenant || h::date)::bytea), 0) / 425.0)) AS l (load),
       LATERAL (SELECT CASE WHEN extract(hour FROM h) <> 23 THEN 0 WHEN part <> 'postgres' THEN 1 WHEN extract(day FROM h + '1h') <> 1 THEN 0
                            ELSE least(1, extract(epoch FROM h + '1h' - activated_at) / 2629800) END) AS f (ticks),
       LATERAL (VALUES ('subscription', ticks, (fee * 1e6)::bigint),
                       ('cpuHour', round(cpu * load, 3), 35650), ('ramGbHour', round(ram * (load + trend) / 2, 3), 4830),
                       ('gpuHour', round(gpu * load, 3), 1092500), ('pvGbHour', round(pv * trend, 3), 63),
                       ('networkGb', round(net * load, 3), 92000)) AS c (meter, quantity, price)
 WHERE quantity > 0;

INSERT INTO subscription_watermarks (cluster_id, subscription_uid, finalized_through, updated_at)
SELECT 'default', uid, coalesce(ended_at, '2027-02-19 10:00'), now() FROM members;

INSERT INTO allocation_hours (cluster_id, aggregation, hour, updated_at, state, row_count)
SELECT 'default', 'namespace,pod,container', h, h, 'final', 1 FROM generate_series('2026-12-01'::timestamptz, '2027-02-19 11:00', '1h') AS h;
