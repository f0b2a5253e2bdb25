SELECT u.uid::text AS uid, v.namespace, v.name, v.offering_namespace, v.offering_name, v.activated_at, v.deactivated_at,
       coalesce(v.spec -> 'usageSources', '[]') AS usage_sources,
       history.released,
       restore.restores,
       coalesce(restore.object_uid, u.uid)::text AS object_uid,
       -- A restore ends an absence, even if no run saw the restored object. The next one gets a full grace period.
       CASE WHEN restore.restored_at IS NULL OR restore.restored_at <= m.missing_since THEN m.missing_since END AS missing_since,
       -- Each of these was written while the object existed. It was active in the hour of a provisional row.
       date_trunc('second', greatest(
           v.activated_at + interval '1 second', w.finalized_through + interval '1 hour',
           least(greatest(v.valid_from, u.last_seen_at, restore.restored_at, w.updated_at, provisional.seen_at),
                 (v.spec ->> 'endsAt')::timestamptz))) AS last_seen_at,
       coalesce(successor.uid::text, '') AS successor_uid,
       successor.activated_at AS successor_activated_at
  FROM unsettled_subscriptions AS u
  LEFT JOIN missing_subscriptions AS m USING (cluster_id, uid)
  LEFT JOIN subscription_watermarks AS w ON w.cluster_id = u.cluster_id AND w.subscription_uid = u.uid
 CROSS JOIN LATERAL (SELECT min(id) AS first_id, max(id) AS last_id, count(deleted_at) > 0 AS released,
                            min(id) FILTER (WHERE deactivated_at IS NOT NULL) AS deactivation_id
                       FROM subscriptions
                      WHERE cluster_id = u.cluster_id AND uid = u.uid) AS history
  JOIN subscriptions AS v ON v.cluster_id = u.cluster_id AND v.id = history.last_id
 CROSS JOIN LATERAL (SELECT count(*) AS restores, max(restored_at) AS restored_at,
                            (array_agg(uid ORDER BY id DESC))[1] AS object_uid
                       FROM subscription_restores
                      WHERE cluster_id = u.cluster_id AND original_uid = u.uid) AS restore
 CROSS JOIN LATERAL (SELECT max(greatest(window_start + interval '1 second', updated_at)) AS seen_at
                       FROM subscription_charges
                      WHERE cluster_id = u.cluster_id AND subscription_uid = u.uid
                        AND window_start > coalesce(w.finalized_through, '-infinity')
                        AND NOT finalized) AS provisional
  -- A later record that should have continued this one: it was restored with its status, or activated while this one
  -- had no deactivation and in the same namespace. Releases without subscription_restores billed such an object under its
  -- own uid. A new Subscription in a recreated namespace does not pay for the time before it, even if the accounts are joined.
  LEFT JOIN LATERAL (SELECT s.uid, s.activated_at
                       FROM subscriptions AS s
                      WHERE s.cluster_id = u.cluster_id AND s.namespace = v.namespace AND s.name = v.name
                        AND s.id > history.first_id AND s.uid <> u.uid AND s.activated_at IS NOT NULL
                        AND (s.offering_namespace, s.offering_name, s.parent_namespace, s.parent_name) IS NOT DISTINCT FROM
                            (v.offering_namespace, v.offering_name, v.parent_namespace, v.parent_name)
                        AND (s.activated_at = v.activated_at
                             OR (history.deactivation_id IS NULL OR s.id < history.deactivation_id)
                                AND NOT EXISTS (SELECT FROM subscription_namespaces AS later
                                                  LEFT JOIN subscription_namespaces AS own
                                                    ON own.cluster_id = u.cluster_id AND own.subscription_uid = u.uid
                                                 WHERE later.cluster_id = u.cluster_id AND later.subscription_uid = s.uid
                                                   AND later.namespace_uid IS DISTINCT FROM own.namespace_uid))
                        AND NOT EXISTS (SELECT FROM subscriptions AS earlier
                                         WHERE earlier.cluster_id = s.cluster_id AND earlier.uid = s.uid
                                           AND earlier.id < history.first_id)
                      ORDER BY s.activated_at, s.id
                      LIMIT 1) AS successor ON true
 WHERE u.cluster_id = @cluster_id
   AND u.uid = ANY (@uids::text[]::uuid[])
   AND v.activated_at IS NOT NULL
 ORDER BY u.uid;
