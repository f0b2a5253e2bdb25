-- The re-ratings of a month, oldest first. One without covered applies to the Subscriptions that it booked a difference
-- for, until their first hour that was not final when it ran.
SELECT r.id, r.prices, r.meters AS named, coalesce(r.first_hour, r.period) AS "from", r.covered IS NULL AS complete, r.has_quantities,
       CASE WHEN r.subscription_uid IS NULL AND r.namespaces = '{}'
            THEN least(r.end_hour, date_trunc('hour', r.created_at, 'UTC')) END AS pools_end,
       coalesce(r.covered, (SELECT jsonb_object_agg(a.uid, jsonb_build_object('end', coalesce(later.first_hour, @to)))
                              FROM (SELECT DISTINCT subscription_uid AS uid
                                      FROM adjustments
                                     WHERE cluster_id = r.cluster_id AND id = r.id) AS a
                             CROSS JOIN LATERAL (SELECT min(window_start) AS first_hour
                                                   FROM subscription_charges
                                                  WHERE cluster_id = r.cluster_id AND subscription_uid = a.uid
                                                    AND window_start >= @from AND window_start < @to
                                                    AND (NOT finalized OR updated_at > r.created_at)) AS later), '{}') AS covered
  FROM reratings AS r
 WHERE r.cluster_id = @cluster_id AND r.period = @from
 ORDER BY r.position NULLS FIRST, r.created_at, r.id
