-- The parts of a period whose rows in @parent were dropped. The evidence is a Subscription's watermark, its last final
-- hour, which outlives retention.
WITH kept AS (
    SELECT coalesce(range_agg(span), '{}') AS spans FROM partition_spans WHERE parent = @parent
), charged AS NOT MATERIALIZED (
    SELECT s.activated_at, s.offering_uid, w.finalized_through
      FROM subscription_watermarks AS w
      JOIN subscriptions AS s ON s.cluster_id = w.cluster_id AND s.uid = w.subscription_uid
     WHERE w.cluster_id = @cluster_id
)
-- No partition covers the gap. A closing fee can lie after every watermark, so a gap below all partitions counts too.
SELECT lower(gap) AS "from", upper(gap) AS "to"
  FROM kept, unnest(tstzmultirange(tstzrange(@from, @to)) - kept.spans) AS gap
 WHERE EXISTS (SELECT FROM charged WHERE activated_at < upper(gap) AND (finalized_through >= lower(gap) OR gap << kept.spans))
UNION ALL
-- A backfill has created the partition again. A fee has a row in every hour, so the partition cannot have been empty.
SELECT greatest(lower(span), @from), least(upper(span), @to)
  FROM partition_spans
 WHERE parent = @parent AND parent = 'subscription_charges' AND span && tstzrange(@from, @to)
   AND CASE WHEN (SELECT min(window_start)
                    FROM subscription_charges
                   WHERE cluster_id = @cluster_id AND window_start >= lower(span) AND window_start < upper(span)) IS NULL
            THEN EXISTS (SELECT FROM charged
                           JOIN offerings AS o ON o.cluster_id = @cluster_id AND o.uid = charged.offering_uid
                          WHERE activated_at < upper(span) AND finalized_through >= lower(span)
                            AND o.spec -> 'pricing' ? 'subscriptionFee') END
 ORDER BY 1
