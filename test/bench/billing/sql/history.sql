SET LOCAL timezone = 'UTC';
SET LOCAL statement_timeout = 0;

-- The stored sums of February to December 2025, as retention leaves them: without rows. Every day repeats the first of January.
INSERT INTO stored_charge_sums (cluster_id, month, subscription_uid, subscription_version_id, charge_source, currency,
       unit_price_micros, finalized, amount_micros, quantity, hours, daily_micros)
SELECT cluster_id, starts, subscription_uid, subscription_version_id, charge_source, currency,
       unit_price_micros, finalized, daily_micros[1] * days, round(quantity / 31 * days, 12), hours << (31 - days) * 24,
       daily_micros[1:days] || array_fill(0::numeric, ARRAY[31 - days])
  FROM stored_charge_sums,
       generate_series(timestamptz '2025-02-01', '2025-12-01', '1 month') AS starts,
       CAST(date_part('day', starts + interval '1 month - 1 day') AS int) AS days
 ORDER BY starts, subscription_uid;
ANALYZE stored_charge_sums;

INSERT INTO billing_accounts (cluster_id, name, uid, generation, created_at, valid_from, spec)
SELECT 'bench', namespace, md5('account ' || namespace)::uuid, 1, '2025-02-01Z', '2025-02-01Z',
       jsonb_build_object('namespaceSelector', jsonb_build_object('matchLabels', jsonb_build_object('kubernetes.io/metadata.name', namespace)))
  FROM subscriptions GROUP BY namespace;

-- Retention drops only closed months. Each has a statement per namespace, with a line per Subscription and meter.
CREATE TEMPORARY TABLE billed ON COMMIT DROP AS
SELECT c.cluster_id, month, uid, id, namespace, name, charge_source, amount_micros,
       dense_rank() OVER (ORDER BY month, namespace) AS serial, row_number() OVER (PARTITION BY month, namespace ORDER BY id, charge_source) AS line
  FROM stored_charge_sums AS c
  JOIN subscriptions ON id = subscription_version_id
 WHERE month < '2026-01-01Z';

-- A close also records the accounts and their members.
INSERT INTO billing_periods (cluster_id, period, closed_at, grace, statement_count, format_version, issuer, contracts)
SELECT cluster_id, month, month + '33 days', '0', count(DISTINCT serial), 3, 'bench', jsonb_build_array(jsonb_build_object(
           'period', jsonb_build_object('from', month, 'to', month + '1 month'),
           'accounts', (SELECT jsonb_agg(spec || jsonb_build_object('uid', uid, 'name', name, 'createdAt', created_at)) FROM billing_accounts),
           'members', (SELECT jsonb_object_agg(s.uid, a.uid) FROM subscriptions AS s JOIN billing_accounts AS a ON a.name = s.namespace)))
  FROM billed GROUP BY 1, 2;

INSERT INTO statements (cluster_id, serial, number, period, namespace, currency, minor_digits, exact_micros, total_micros)
SELECT cluster_id, serial, serial, month, namespace, 'EUR', 6, sum(amount_micros), sum(amount_micros) FROM billed GROUP BY 1, 2, 4, 5;

INSERT INTO statement_lines (cluster_id, serial, line, period, subscription_uid, subscription_version_id, name, offering, kind, meter,
       exact_micros, amount_micros)
SELECT cluster_id, serial, line, month, uid, id, name, 'catalogue/platform', 'charge', charge_source, amount_micros, amount_micros FROM billed;

INSERT INTO billing_cutoffs (cluster_id, period, subscription_uid, first_hour, last_hour)
SELECT DISTINCT cluster_id, month, uid, month, month + '1 month - 1 hour' FROM billed;
