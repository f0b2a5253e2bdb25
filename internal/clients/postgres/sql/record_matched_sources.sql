-- Continues usage_matches.sql: records and unstages the sources that match a row. Returns the first hour of the others,
-- or NULL if there are none.
, dropped AS (
    DELETE FROM usage_sources
     WHERE (subscription, ordinal) IN (SELECT subscription, ordinal FROM matches)
    RETURNING subscription, ordinal, uid, source_hash, first_window
), recorded AS (
    INSERT INTO usage_source_matches (cluster_id, subscription_uid, source_hash, first_hour, matched)
    SELECT @cluster_id, uid, source_hash, min(first_window), true
      FROM dropped
     GROUP BY uid, source_hash
    ON CONFLICT (cluster_id, subscription_uid, source_hash) DO UPDATE SET matched = true
)
SELECT min(first_window)
  FROM usage_sources AS s
 WHERE first_window < end_window
   AND NOT EXISTS (SELECT FROM dropped AS d WHERE d.subscription = s.subscription AND d.ordinal = s.ordinal);
