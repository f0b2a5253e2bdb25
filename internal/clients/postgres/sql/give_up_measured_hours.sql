WITH given_up AS (
    INSERT INTO custom_meter_hours AS h (cluster_id, meter, hour, meter_version_id, state, doubt, last_error, updated_at)
    SELECT @cluster_id, @meter, overdue.hour, @version_id, 'failed', 'missed', 'given up: never fetched', @updated_at
      FROM (SELECT generate_series(@first_hour::timestamptz, @end_hour::timestamptz - interval '1 hour', interval '1 hour')
            EXCEPT
            SELECT hour
              FROM custom_meter_hours
             WHERE cluster_id = @cluster_id AND meter = @meter AND (state IN ('final', 'empty') OR doubt = 'missed')) AS overdue (hour)
     ORDER BY overdue.hour
        ON CONFLICT (cluster_id, meter, hour) DO UPDATE
       SET doubt = excluded.doubt, last_error = 'given up: ' || h.last_error, updated_at = excluded.updated_at
     WHERE h.state IN ('open', 'failed') AND h.doubt IS DISTINCT FROM 'missed'
    RETURNING hour
)
SELECT hour
  FROM given_up
 ORDER BY hour;
