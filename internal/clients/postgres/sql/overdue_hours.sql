-- Hours before @oldest that lack a complete response and are not yet recorded as missed, as ranges [first, until):
-- unfinished entries, and the gaps between entries.
WITH ledger AS (
    SELECT hour, state, row_count, doubt, updated_at,
           lead(hour, 1, @oldest::timestamptz) OVER (ORDER BY hour) AS next_hour
      FROM allocation_hours
     WHERE cluster_id = @cluster_id
       AND aggregation = @aggregation
       AND hour < @oldest
)
SELECT hour AS first, hour + interval '1 hour' AS until
  FROM ledger
 WHERE doubt IS DISTINCT FROM 'missed'
   AND (state = 'failed'
        -- Except an hour that was found empty after it ended and raised no doubt.
        OR state = 'open' AND (row_count > 0 OR doubt IS NOT NULL OR updated_at < hour + interval '1 hour'))
 UNION ALL
SELECT hour + interval '1 hour', next_hour
  FROM ledger
 WHERE next_hour > hour + interval '1 hour'
 ORDER BY first;
