-- The hour only advances, unless the stored one is more than a day in the future: a run with a wrong clock wrote that.
INSERT INTO charge_runs (cluster_id, hour)
SELECT @cluster_id, @hour
 WHERE NOT EXISTS (SELECT
                     FROM charge_runs
                    WHERE cluster_id = @cluster_id
                      AND hour BETWEEN @hour AND @now::timestamptz + interval '24 hours')
ON CONFLICT (cluster_id) DO UPDATE SET hour = excluded.hour;
