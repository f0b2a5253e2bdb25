ALTER TABLE allocation_hours DROP COLUMN doubt, DROP COLUMN dropped_gpu_rows, DROP COLUMN idle_gpu_rows;
