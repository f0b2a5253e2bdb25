-- Settles the hours between the deletion of a meter and the creation of the next one of its name. They have no attempts.
WITH lives AS (
    SELECT date_trunc('hour', min(created_at), 'UTC') AS first, date_trunc('hour', max(deleted_at), 'UTC') + interval '1 hour' AS until
      FROM custom_meters
     WHERE cluster_id = @cluster_id AND name = @meter
     GROUP BY uid
), gaps AS (
    SELECT unnest(multirange(tstzrange(min(first), max(first))) - range_agg(tstzrange(least(first, until), until))) AS gap
      FROM lives
)
INSERT INTO custom_meter_hours (cluster_id, meter, hour, meter_version_id, state, updated_at)
SELECT @cluster_id, @meter, hour, @version_id, 'empty', @updated_at
  FROM gaps
 CROSS JOIN generate_series(lower(gap), upper(gap) - interval '1 hour', interval '1 hour') AS h (hour)
 ORDER BY hour
    ON CONFLICT (cluster_id, meter, hour) DO NOTHING;
