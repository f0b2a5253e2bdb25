-- Creates everything but allocations and charges. The setting bench.subscriptions is the number of Subscriptions.
INSERT INTO pricebooks (cluster_id, namespace, name, uid, generation, currency, content_hash, cpu_hour_micros, ram_gb_hour_micros)
VALUES ('bench', 'finops', 'tariff', md5('tariff')::uuid, 1, 'EUR', 'seeded', 31000, 4200);

INSERT INTO offerings (cluster_id, namespace, name, uid, generation, valid_from, content_hash, spec)
VALUES ('bench', 'catalogue', 'platform', md5('platform')::uuid, 1, '2025-02-01Z', 'seeded',
        '{"pricing": {"resourcePricing": [{"name": "cpuHour"}, {"name": "ramGbHour"}],
                      "subscriptionFee": {"period": "1", "priceMicros": 400000, "tickAlignment": "HourBoundary"}}}');

-- Each namespace has a parent with nine children, and each Subscription is billed for one Deployment.
INSERT INTO subscriptions (cluster_id, namespace, name, uid, generation, valid_from, activated_at, content_hash,
       offering_namespace, offering_name, offering_uid, parent_namespace, parent_name, parent_uid, compatibility_root,
       spec, namespace_labels, labels)
SELECT 'bench', namespace, name, md5(name)::uuid, 1, '2025-02-01Z', '2025-02-01Z', 'seeded',
       'catalogue', 'platform', md5('platform')::uuid,
       CASE WHEN name <> root THEN namespace END, nullif(root, name), md5(nullif(root, name))::uuid, md5(root)::uuid::text,
       jsonb_build_object('offeringRef', '{"namespace": "catalogue", "name": "platform"}'::jsonb,
           'usageSources', jsonb_build_array(jsonb_build_object('namespace', namespace, 'name', name, 'resourceType', 'Deployment'))),
       jsonb_build_object('kubernetes.io/metadata.name', namespace, 'stakater.com/tenant', 'tenant-' || n / 50),
       jsonb_build_object('app', name, 'cost-center', 'center-' || n % 20)
  FROM generate_series(0, current_setting('bench.subscriptions')::int - 1) AS n,
       LATERAL (SELECT 'team-' || n / 10, 'service-' || n, 'service-' || n / 10 * 10) AS names (namespace, name, root);

INSERT INTO subscription_watermarks (cluster_id, subscription_uid, finalized_through, updated_at)
SELECT cluster_id, uid, '2026-01-31 23:00Z', '2026-02-01Z' FROM subscriptions;

INSERT INTO allocation_hours (cluster_id, aggregation, hour, state, row_count, attempts, updated_at)
SELECT 'bench', 'namespace,pod,container', hour, 'final', current_setting('bench.subscriptions')::int, 1, hour
  FROM generate_series(timestamptz '2026-01-01Z', '2026-01-31 23:00Z', '1 hour') AS hour;
