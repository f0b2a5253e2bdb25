-- Unstages the sources that matched in an earlier run. Returns the first hour of the others, or NULL if there are none.
WITH dropped AS (
    DELETE FROM usage_sources AS s
     USING usage_source_matches AS known
     WHERE known.cluster_id = @cluster_id
       AND known.subscription_uid = s.uid
       AND known.source_hash = s.source_hash
       AND known.matched
    RETURNING s.subscription, s.ordinal
)
SELECT min(first_window)
  FROM usage_sources AS s
 WHERE first_window < end_window
   AND NOT EXISTS (SELECT FROM dropped AS d WHERE d.subscription = s.subscription AND d.ordinal = s.ordinal);
