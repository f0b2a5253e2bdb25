-- Reverts what reopen.sql leaves of history.sql, and makes January the first month of the Subscriptions.
ALTER TABLE billing_accounts DISABLE TRIGGER USER;
ALTER TABLE subscriptions DISABLE TRIGGER subscription_version_is_history;
DELETE FROM billing_accounts;
DELETE FROM stored_charge_sums WHERE month < '2026-01-01Z';
UPDATE subscriptions SET valid_from = '2026-01-01Z', activated_at = '2026-01-01Z';
ANALYZE billing_accounts, stored_charge_sums, subscriptions;
