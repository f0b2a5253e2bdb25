-- Every activated Subscription as last recorded, with the hours in which it has charges. For a single uid, the others
-- that have had its name are included, to find overlaps.
SELECT s.uid::text AS uid,
       s.namespace || '/' || s.name AS name,
       s.id AS version_id,
       coalesce(o.id, 0) AS offering_version_id,
       s.activated_at,
       s.deactivated_at,
       s.deleted_at IS NOT NULL AS released,
       w.finalized_through,
       coalesce(c.final_fees, '{}') AS final_fees,
       coalesce(c.provisional, '{}') AS provisional
  FROM (SELECT DISTINCT ON (uid)
               uid, id, namespace, name, activated_at, deactivated_at, deleted_at, offering_uid, offering_namespace, offering_name
          FROM subscriptions
         WHERE cluster_id = @cluster_id
           AND (@uid = '' OR (namespace, name) IN (SELECT namespace, name
                                                     FROM subscriptions
                                                    WHERE cluster_id = @cluster_id AND uid = nullif(@uid, '')::uuid))
         ORDER BY uid, id DESC) AS s
  LEFT JOIN LATERAL (SELECT id
                       FROM offerings
                      WHERE cluster_id = @cluster_id
                        AND (uid = s.offering_uid
                             OR (s.offering_uid IS NULL AND namespace = s.offering_namespace AND name = s.offering_name))
                      ORDER BY id DESC
                      LIMIT 1) AS o ON true
  LEFT JOIN subscription_watermarks AS w ON w.cluster_id = @cluster_id AND w.subscription_uid = s.uid
  LEFT JOIN unnest(@skip::text[]::uuid[]) AS skipped (uid) ON skipped.uid = s.uid
 CROSS JOIN LATERAL (SELECT range_agg(tstzrange(window_start, window_end))
                                FILTER (WHERE finalized AND charge_source = 'subscription') AS final_fees,
                            range_agg(tstzrange(window_start, window_end)) FILTER (WHERE NOT finalized) AS provisional
                       FROM subscription_charges
                      WHERE cluster_id = @cluster_id
                        AND subscription_uid = s.uid
                        AND skipped.uid IS NULL
                        AND window_start >= @first_window
                        AND window_start < @end_window) AS c
 WHERE s.activated_at IS NOT NULL
 ORDER BY s.namespace, s.name, s.activated_at, s.uid;
