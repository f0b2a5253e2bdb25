-- The input of add_missing_subscriptions.sql: one JSON document per Subscription.
CREATE TEMPORARY TABLE IF NOT EXISTS staged_subscriptions (object JSONB NOT NULL) ON COMMIT DROP;
