-- Every cluster ID in use, at one index probe each. A cluster without an identity is not in cluster_ids.
WITH RECURSIVE mirrored (cluster_id) AS (
    SELECT min(cluster_id) FROM subscriptions
     UNION ALL
    SELECT (SELECT min(cluster_id) FROM subscriptions WHERE cluster_id > m.cluster_id) FROM mirrored AS m WHERE m.cluster_id IS NOT NULL
), collected (cluster_id) AS (
    SELECT min(cluster_id) FROM allocation_hours
     UNION ALL
    SELECT (SELECT min(cluster_id) FROM allocation_hours WHERE cluster_id > c.cluster_id) FROM collected AS c WHERE c.cluster_id IS NOT NULL
)
SELECT cluster_id
  FROM (SELECT cluster_id FROM mirrored UNION SELECT cluster_id FROM collected UNION SELECT cluster_id FROM cluster_ids) AS ids
 WHERE cluster_id IS NOT NULL
 ORDER BY cluster_id;
