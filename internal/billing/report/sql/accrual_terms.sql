-- The newest version of each Subscription, with its Offering and the ids and start times of all of its versions.
SELECT DISTINCT ON (s.uid) array_agg(id) OVER versions AS ids, array_agg(valid_from) OVER versions AS valid_from,
       activated_at, deactivated_at, deleted_at IS NOT NULL AS released,
       offering_namespace AS namespace, offering_name AS name, coalesce(offering_uid::text, '') AS uid
  FROM subscriptions AS s
 WHERE cluster_id = @cluster_id AND (@uids::uuid[] IS NULL OR s.uid = ANY (@uids))
WINDOW versions AS (PARTITION BY s.uid ORDER BY id)
 ORDER BY s.uid, id DESC
