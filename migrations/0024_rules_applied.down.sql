DROP TRIGGER reset_hour_rules ON usage_claims;
DROP FUNCTION finops_reset_hour_rules();
ALTER TABLE usage_claims DROP COLUMN rules_applied;
