DROP TABLE cloud_export_costs, cloud_exports, cloud_sources, cloud_costs, cloud_deliveries;
