DROP TABLE cloud_costs, cloud_deliveries;
