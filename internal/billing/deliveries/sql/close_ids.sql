-- Identifies each close with an open upload. The Subscription's uid differs between clusters that close at the same time.
SELECT period,
       encode(sha256(convert_to(concat_ws(' ', to_char(closed_at AT TIME ZONE 'UTC', 'YYYY-MM-DD HH24:MI:SS.US'),
           (SELECT subscription_uid
              FROM statement_lines
             WHERE cluster_id = b.cluster_id
               AND serial = (SELECT min(serial) FROM statements WHERE cluster_id = b.cluster_id AND period = b.period)
             ORDER BY line
             LIMIT 1)), 'UTF8')), 'hex') AS id
  FROM billing_periods AS b
 WHERE cluster_id = @cluster_id
   AND period IN (SELECT period FROM deliveries WHERE cluster_id = @cluster_id AND channel = 's3' AND state IN ('pending', 'failed'))
