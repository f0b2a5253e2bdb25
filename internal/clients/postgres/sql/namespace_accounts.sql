-- The account of each namespace that restores have joined with others of its name: the uid of the namespace that the first
-- of those restores came from. Any other namespace is its own account. The argument is @cluster_id.
WITH RECURSIVE moves AS MATERIALIZED (
    SELECT source.namespace_uid AS source, target.namespace_uid AS target, min(e.id) AS id
      FROM restore_evidence AS e
      JOIN subscription_namespaces AS source ON source.cluster_id = e.cluster_id AND source.subscription_uid = e.original_uid
      JOIN subscription_namespaces AS target ON target.cluster_id = e.cluster_id AND target.subscription_uid = e.uid
     WHERE e.cluster_id = @cluster_id AND source.namespace_uid <> target.namespace_uid
     GROUP BY 1, 2
), reached (namespace_uid, account_uid, id) AS (
    SELECT source, source, id FROM moves
     UNION
    SELECT step.target, reached.account_uid, reached.id
      FROM reached
      JOIN (SELECT source, target FROM moves UNION ALL SELECT target, source FROM moves) AS step ON step.source = reached.namespace_uid
)
SELECT DISTINCT ON (namespace_uid) namespace_uid, account_uid
  FROM reached
 ORDER BY namespace_uid, id
