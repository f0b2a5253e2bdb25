-- Waiting for the previous hour is no doubt of its own, so it leaves no record.
WITH waited AS (
    DELETE FROM custom_doubts
     WHERE cluster_id = @cluster_id AND held AND hour < @end_hour AND cause = 'previous_hour'
), expired AS (
    UPDATE custom_doubts
       SET held = false
     WHERE cluster_id = @cluster_id AND held AND hour < @end_hour AND cause <> 'previous_hour'
    RETURNING meter, hour, namespace, all_namespaces, class, cause, held, at_stake, unknown_minutes, detail
)
SELECT *
  FROM expired
 ORDER BY meter, hour, namespace, class, cause;
