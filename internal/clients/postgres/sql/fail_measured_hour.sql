-- The version, rates and unit of an existing record describe its rows, which stay.
INSERT INTO custom_meter_hours AS h (cluster_id, meter, hour, meter_version_id, pricebook_id, state, attempts, last_error, updated_at)
VALUES (@cluster_id, @meter, @hour, @version_id, nullif(@book_id::bigint, 0), 'failed', 1, @last_error, @updated_at)
    ON CONFLICT (cluster_id, meter, hour) DO UPDATE
   SET state = excluded.state, attempts = h.attempts + 1, last_error = excluded.last_error,
       updated_at = CASE WHEN h.doubt IS NULL THEN excluded.updated_at ELSE h.updated_at END -- When the doubt arose.
 WHERE h.state IN ('open', 'failed') AND h.doubt IS DISTINCT FROM 'missed';
