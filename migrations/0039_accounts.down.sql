DROP TABLE subscription_sets, billing_accounts;
