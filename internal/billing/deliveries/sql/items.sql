-- All that can be delivered: each statement in both channels, and each close's export to the bucket.
SELECT period, channel, number
  FROM statements, unnest(ARRAY['mail', 's3']) AS channel
 WHERE cluster_id = @cluster_id
 UNION ALL
SELECT period, 's3', ''
  FROM billing_periods
 WHERE cluster_id = @cluster_id
