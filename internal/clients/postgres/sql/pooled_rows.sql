-- Continues a SELECT from pooled_hours or pooled_usage.
 WHERE cluster_id = @cluster_id AND closed = @closed AND hour >= @first_hour AND hour < @end_hour AND namespace = ANY (@namespaces::text[])
