DROP TABLE subscription_namespaces;
