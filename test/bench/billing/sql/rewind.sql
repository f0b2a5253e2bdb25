-- Takes billing back to 21:00 on 31 January, and adds the usage of the first hours of February. Its partitions are
-- unlogged too, so that both months are written at the same cost.
SET LOCAL statement_timeout = 0;
SELECT finops_ensure_months('2026-02-01Z', '2026-02-02Z');
ALTER TABLE subscription_charges_2026_02 SET UNLOGGED, SET (autovacuum_enabled = false);
ALTER TABLE provider_allocations_2026_02 SET UNLOGGED, SET (autovacuum_enabled = false);

ALTER TABLE subscription_charges_2026_01 DISABLE TRIGGER finalized_charge_is_history;
DELETE FROM subscription_charges WHERE cluster_id = 'bench' AND window_start >= '2026-01-31 20:00Z';
ALTER TABLE subscription_charges_2026_01 ENABLE ALWAYS TRIGGER finalized_charge_is_history;
DELETE FROM usage_claims WHERE hour >= '2026-01-31 20:00Z';
UPDATE subscription_watermarks SET finalized_through = '2026-01-31 19:00Z';

CREATE TEMPORARY TABLE february ON COMMIT DROP AS
SELECT * FROM provider_allocations WHERE cluster_id = 'bench' AND aggregation = 'namespace,pod,container' AND hour < '2026-01-01 04:00Z';
UPDATE february SET hour = hour + '744 hours', alloc_start = alloc_start + '744 hours', alloc_end = alloc_end + '744 hours';
INSERT INTO provider_allocations SELECT * FROM february;

INSERT INTO allocation_hours (cluster_id, aggregation, hour, state, row_count, attempts, updated_at)
SELECT cluster_id, aggregation, hour, 'final', count(*), 1, hour FROM february GROUP BY 1, 2, 3;

ANALYZE provider_allocations_2026_02;
