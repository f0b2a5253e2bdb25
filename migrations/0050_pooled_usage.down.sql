DROP TABLE pooled_usage, pooled_hours;
