DROP TRIGGER require_basis ON usage_claims;
DROP FUNCTION finops_require_basis();
ALTER TABLE usage_claims DROP COLUMN basis_applied;
ALTER TABLE provider_allocations DROP COLUMN cpu_core_request_avg, DROP COLUMN ram_bytes_request_avg;
