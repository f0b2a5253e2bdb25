-- 10,000 Subscriptions in 1,000 namespaces, each with one charge in February 2027. The first
-- is the parent of the next 4,999. The others are roots.
INSERT INTO offerings (cluster_id, id, generation, valid_from, uid, namespace, name, content_hash, spec) OVERRIDING SYSTEM VALUE
VALUES ('default', 1, 1, '2027-02-01', md5('offering')::uuid, 'catalogue', 'standard', '1', '{}');

INSERT INTO subscriptions (cluster_id, id, generation, valid_from, activated_at, uid, parent_uid, namespace, name,
                           offering_namespace, offering_name, content_hash, namespace_labels, spec) OVERRIDING SYSTEM VALUE
SELECT 'default', n, 1, '2027-02-01', '2027-02-01', md5(n::text)::uuid, CASE WHEN n BETWEEN 2 AND 5000 THEN md5('1')::uuid END,
       'team-' || n % 1000, 'app-' || n, 'catalogue', 'standard', n, jsonb_build_object('stakater.com/tenant', 'team-' || n % 1000), '{}'
  FROM generate_series(1, 10000) AS n;

ANALYZE subscriptions;

INSERT INTO subscription_charges (cluster_id, subscription_uid, subscription_version_id, offering_version_id, window_start, window_end,
                                  created_at, updated_at, charge_source, quantity, unit_price_micros, amount_micros, currency, finalized)
SELECT 'default', uid, id, 1, h, h + '1h', h, h, 'cpuHour', id, 10000, id * 10000, 'EUR', true
  FROM subscriptions, LATERAL (SELECT activated_at + id % 400 * interval '1h') AS t (h);
