DROP TABLE allocation_costs;
