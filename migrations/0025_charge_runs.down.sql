DROP TABLE charge_runs;
