-- Unstages the sources that matched in an earlier run.
DELETE FROM usage_sources AS s
 USING usage_source_matches AS known
 WHERE known.cluster_id = @cluster_id
   AND known.subscription_uid = s.uid
   AND known.source_hash = s.source_hash
   AND known.matched;
