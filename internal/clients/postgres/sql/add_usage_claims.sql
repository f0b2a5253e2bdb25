-- An hour is counted again if a Subscription is charged for it late. It keeps the time at which it became final.
INSERT INTO usage_claims (hour, counted_at, cluster_id, aggregation, meter, measured, unclaimed, unrated, unbilled, rules_applied, basis_applied)
SELECT hour, @at, @cluster_id, @aggregation, meter, measured, unclaimed, unrated, unbilled::jsonb, true, true
  FROM unnest(@hours::timestamptz[], @meters::text[], @measured::numeric[], @unclaimed::numeric[], @unrated::numeric[], @unbilled::text[])
       AS c (hour, meter, measured, unclaimed, unrated, unbilled)
 ORDER BY hour, meter
ON CONFLICT (cluster_id, aggregation, hour, meter) DO UPDATE
   SET measured = excluded.measured, unclaimed = excluded.unclaimed, unrated = excluded.unrated, unbilled = excluded.unbilled;
