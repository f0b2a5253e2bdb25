ALTER TABLE allocation_hours DROP COLUMN name_matching, DROP COLUMN cpu_average;
