-- Records the overdue hours as missed and returns those that no other run recorded first. Open hours without rows
-- become empty. Collectors that predate the doubt column recognize a reported hour by the prefix of its error.
WITH emptied AS (
    UPDATE allocation_hours
       SET state = 'empty', updated_at = @updated_at
     WHERE cluster_id = @cluster_id
       AND aggregation = @aggregation
       AND hour < @oldest
       AND hour <> ALL (@overdue::timestamptz[])
       AND state = 'open'
       AND row_count = 0
), given_up AS (
    INSERT INTO allocation_hours AS l (cluster_id, aggregation, hour, state, doubt, last_error, updated_at)
    SELECT @cluster_id, @aggregation, hour, 'failed', 'missed', 'given up: never fetched', @updated_at
      FROM unnest(@overdue::timestamptz[]) AS overdue (hour)
        ON CONFLICT (cluster_id, aggregation, hour) DO UPDATE
       SET doubt = excluded.doubt,
           state = CASE WHEN l.state = 'open' AND l.row_count = 0 THEN 'empty' ELSE l.state END,
           last_error = regexp_replace(l.last_error, '^(given up: )?', 'given up: '),
           updated_at = excluded.updated_at
     WHERE l.state IN ('open', 'failed') AND l.doubt IS DISTINCT FROM excluded.doubt
    RETURNING hour
)
SELECT hour
  FROM given_up
 ORDER BY hour;
