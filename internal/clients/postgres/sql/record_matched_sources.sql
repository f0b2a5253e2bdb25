-- Continues usage_matches.sql: records and unstages the sources that match a row.
, found AS (
    DELETE FROM usage_sources
     WHERE (subscription, ordinal) IN (SELECT subscription, ordinal FROM matches)
    RETURNING uid, source_hash, first_window
)
INSERT INTO usage_source_matches (cluster_id, subscription_uid, source_hash, first_hour, matched)
SELECT @cluster_id, uid, source_hash, min(first_window), true
  FROM found
 GROUP BY uid, source_hash
ON CONFLICT (cluster_id, subscription_uid, source_hash) DO UPDATE SET matched = true;
