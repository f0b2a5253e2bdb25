-- The ranges in which a Subscription was active, but that no charge run has reached. One that is gone or superseded
-- gets no more charges.
WITH progress AS (
    SELECT s.activated_at, coalesce(s.deactivated_at, @to) AS active_until, w.finalized_through,
           -- A Subscription without a fee or usage has no rows, and counts as charged as far as others with its watermark.
           coalesce(latest.window_start,
                    CASE WHEN w.finalized_through IS NOT NULL THEN max(latest.window_start) OVER (PARTITION BY w.finalized_through) END) AS last_hour
      FROM (SELECT DISTINCT ON (uid) uid, activated_at, deactivated_at, deleted_at
              FROM subscriptions
             WHERE cluster_id = @cluster_id
             ORDER BY uid, id DESC) AS s
      LEFT JOIN subscription_watermarks AS w ON w.cluster_id = @cluster_id AND w.subscription_uid = s.uid
      LEFT JOIN missing_subscriptions AS m ON m.cluster_id = @cluster_id AND m.uid = s.uid
      LEFT JOIN LATERAL (SELECT window_start
                           FROM subscription_charges
                          WHERE cluster_id = @cluster_id AND subscription_uid = s.uid
                            AND window_start > coalesce(w.finalized_through, s.activated_at - interval '1 hour')
                          ORDER BY window_start DESC
                          LIMIT 1) AS latest ON true
     WHERE s.activated_at < @to AND s.deleted_at IS NULL AND m.superseded_by IS NULL
)
SELECT DISTINCT "from", active_until AS "to"
  FROM progress, greatest(activated_at, greatest(finalized_through, last_hour) + interval '1 hour') AS "from"
 WHERE "from" < least(active_until, @to) AND active_until > @from
