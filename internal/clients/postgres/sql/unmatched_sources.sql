-- Records when each source that is still staged was first checked. Returns, per Subscription, those that have been
-- checked against at least @hours final hours with rows. The list is truncated to fit a message.
WITH pending AS MATERIALIZED (
    SELECT s.subscription, s.ordinal, s.uid, s.source_hash,
           coalesce(known.first_hour, s.first_window) AS first_hour,
           known.first_hour IS NULL AS is_new
      FROM usage_sources AS s
      LEFT JOIN usage_source_matches AS known
        ON known.cluster_id = @cluster_id AND known.subscription_uid = s.uid AND known.source_hash = s.source_hash
     WHERE s.first_window < s.end_window
), recorded AS (
    INSERT INTO usage_source_matches (cluster_id, subscription_uid, source_hash, first_hour, matched)
    SELECT @cluster_id, uid, source_hash, first_hour, false
      FROM pending
     WHERE is_new
    ON CONFLICT DO NOTHING
)
SELECT subscription AS subscription_index,
       (array_agg(ordinal ORDER BY ordinal))[1:10] AS indexes,
       count(*) AS count,
       max(first_hour) AS since
  FROM pending
 WHERE first_hour <= (SELECT hour
                        FROM allocation_hours
                       WHERE cluster_id = @cluster_id AND aggregation = @aggregation AND hour < @end_hour
                         AND state = 'final' AND row_count > 0
                       ORDER BY hour DESC
                      OFFSET @hours::integer - 1
                       LIMIT 1)
 GROUP BY subscription;
