DROP TABLE subscription_restores;
