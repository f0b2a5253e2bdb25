-- What decides between cluster IDs that differ only in surrounding whitespace.
SELECT coalesce((SELECT identity FROM cluster_ids WHERE cluster_id = $1), '') AS identity,
       greatest((SELECT max(updated_at) FROM subscription_watermarks WHERE cluster_id = $1),
                (SELECT max(updated_at) FROM allocation_hours WHERE cluster_id = $1),
                (SELECT max(valid_from) FROM subscriptions WHERE cluster_id = $1),
                'epoch') AS written_at,
       ARRAY(SELECT DISTINCT uid FROM subscriptions WHERE cluster_id = $1 ORDER BY uid)::text[] AS uids;
