WITH replaced AS (
    SELECT * FROM unnest(@hours::timestamptz[], @namespaces::text[]) AS r (hour, namespace)
), usage AS (
    DELETE FROM pooled_usage WHERE cluster_id = @cluster_id AND closed = @closed AND (hour, namespace) IN (TABLE replaced)
)
DELETE FROM pooled_hours WHERE cluster_id = @cluster_id AND closed = @closed AND (hour, namespace) IN (TABLE replaced);
