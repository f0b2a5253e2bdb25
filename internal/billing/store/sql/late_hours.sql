-- The hours before @before in which a Subscription has charges after its cut-off.
SELECT s.uid::text, late.first_hour, late.last_hour
  FROM (SELECT s.uid, coalesce(billed.cutoff + interval '1 hour', '-infinity') AS unbilled
          FROM (SELECT DISTINCT uid
                  FROM subscriptions
                 WHERE cluster_id = @cluster_id AND (@namespaces::text[] IS NULL OR namespace = ANY (@namespaces))
                   AND (@owned::uuid[] IS NULL OR uid = ANY (@owned))) AS s
          LEFT JOIN (SELECT subscription_uid, max(last_hour) AS cutoff
                       FROM billing_cutoffs
                      WHERE cluster_id = @cluster_id
                      GROUP BY subscription_uid) AS billed ON billed.subscription_uid = s.uid
        OFFSET 0) AS s -- Keeps the date arithmetic out of the next query, which a hub sends to the server.
 CROSS JOIN LATERAL (SELECT min(window_start) AS first_hour, max(window_start) AS last_hour
                       FROM subscription_charges
                      WHERE cluster_id = @cluster_id AND subscription_uid = s.uid AND window_start >= s.unbilled AND window_start < @before
                      GROUP BY subscription_uid) AS late
