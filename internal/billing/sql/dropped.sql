-- The parts of a period that no partition of @parent covers although a Subscription has final hours in them. Its
-- watermark, the last final hour, outlives retention.
SELECT lower(gap), upper(gap)
  FROM unnest(tstzmultirange(tstzrange(@from, @to))
              - (SELECT coalesce(range_agg(span), '{}') FROM finops_partitions(current_schema(), @parent))) AS gap
 WHERE EXISTS (SELECT FROM subscription_watermarks AS w
                 JOIN subscriptions AS s ON s.cluster_id = w.cluster_id AND s.uid = w.subscription_uid
                WHERE w.cluster_id = @cluster_id AND w.finalized_through >= lower(gap) AND s.activated_at < upper(gap))
 ORDER BY gap
