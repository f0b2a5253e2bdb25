-- Every version of the selected Subscriptions, oldest first.
SELECT s.id, s.valid_from, s.activated_at, s.deactivated_at, coalesce(s.offering_uid::text, '') AS offering_uid,
       coalesce(s.spec -> 'usageSources', '[]') AS sources, w.finalized_through,
       s.deleted_at IS NOT NULL AS released, m.superseded_by IS NOT NULL AS superseded
  FROM subscriptions AS s
  LEFT JOIN subscription_watermarks AS w ON w.cluster_id = s.cluster_id AND w.subscription_uid = s.uid
  LEFT JOIN missing_subscriptions AS m ON m.cluster_id = s.cluster_id AND m.uid = s.uid
 WHERE s.cluster_id = @cluster_id AND (@uids::uuid[] IS NULL OR s.uid = ANY (@uids))
 ORDER BY s.id
