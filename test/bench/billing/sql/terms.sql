-- Adds monthly terms of both scopes to the Offering, as if it had always had them, and a BillingAccount for each namespace.
ALTER TABLE offerings DISABLE TRIGGER USER;
UPDATE offerings SET spec = jsonb_set(spec, '{pricing,resourcePricing}', '[
    {"name": "cpuHour", "monthly": {"scope": "Account", "included": "100",
        "tiers": {"mode": "Graduated", "steps": [{"upTo": "1000", "factorMilli": 1000}, {"factorMilli": 800}]}}},
    {"name": "ramGbHour", "monthly": {"roundUpTo": "1", "included": "50"}}]');
ALTER TABLE offerings ENABLE TRIGGER USER;

-- A namespace is charged less than 3,600, so each account owes its minimum less its credit.
INSERT INTO billing_accounts (cluster_id, name, uid, generation, created_at, valid_from, spec)
SELECT 'bench', namespace, md5('account ' || namespace)::uuid, 1, '2026-01-01Z', '2026-01-01Z',
       jsonb_build_object('namespaceSelector', jsonb_build_object('matchLabels', jsonb_build_object('kubernetes.io/metadata.name', namespace)))
       || '{"discounts": [{"id": "contract", "percent": "10"}],
            "minimum": {"amount": "4000", "currency": "EUR"},
            "credits": [{"id": "starter", "amount": "500", "currency": "EUR", "meters": ["subscription", "cpuHour"]}]}'
  FROM subscriptions GROUP BY namespace;

ANALYZE billing_accounts;
