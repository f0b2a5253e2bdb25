-- The next range of Subscriptions to fill. The latest month that has begun comes first, because each charge run reads it.
SELECT p.cluster_id, p.month, p.next_uid::text AS first_uid,
       coalesce((SELECT DISTINCT uid
                   FROM subscriptions
                  WHERE cluster_id = p.cluster_id AND uid > p.next_uid
                  ORDER BY uid
                 OFFSET @size - 1
                  LIMIT 1), @max_uid)::text AS last_uid,
       (SELECT min(window_start)
          FROM subscription_charges
         WHERE cluster_id = p.cluster_id AND window_start >= p.month
           AND window_start < (p.month AT TIME ZONE 'UTC' + interval '1 month') AT TIME ZONE 'UTC') IS NULL AS dropped
  FROM (SELECT * FROM pending_charge_sums ORDER BY month > now(), month DESC, cluster_id LIMIT 1) AS p
