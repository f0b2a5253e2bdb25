DROP TABLE controller_rules;
