-- The Subscriptions with a fee that were activated before @to, with their versions and progress.
SELECT v.ids, v.valid_from, s.activated_at, s.deactivated_at, s.deleted_at IS NOT NULL AS released, o.fee,
       -- A final row after the watermark is a closing fee. A provisional row without ticks is that of the hour in progress.
       greatest(w.finalized_through, CASE WHEN latest.finalized THEN latest.window_start END) + interval '1 hour' AS final_end,
       greatest(w.finalized_through + interval '1 hour',
                latest.window_start + CASE WHEN latest.finalized OR latest.quantity > 0 THEN interval '1 hour' ELSE '0' END) AS charged_end,
       coalesce(o.fee ->> 'currency',
                (SELECT currency
                   FROM subscription_charges
                  WHERE cluster_id = @cluster_id AND subscription_uid = s.uid AND charge_source = 'subscription'
                    AND window_start >= @from AND window_start < @to
                  ORDER BY window_start DESC
                  LIMIT 1),
                (SELECT nullif(currency, '') COLLATE "default" -- Retention has dropped the rows.
                   FROM stored_charge_sums
                  WHERE cluster_id = @cluster_id AND subscription_uid = s.uid AND charge_source = 'subscription'
                    AND month = ANY (@months::timestamptz[])
                  ORDER BY month DESC, octet_length(rtrim(hours::text, '0')) DESC
                  LIMIT 1), latest.currency, 'XXX') AS currency
  FROM (SELECT max(id) AS newest, array_agg(id ORDER BY id) AS ids, array_agg(valid_from ORDER BY id) AS valid_from
          FROM subscriptions
         WHERE cluster_id = @cluster_id AND (@uids::uuid[] IS NULL OR uid = ANY (@uids))
         GROUP BY uid) AS v
  JOIN subscriptions AS s ON s.cluster_id = @cluster_id AND s.id = v.newest
  JOIN LATERAL (SELECT spec #> '{pricing,subscriptionFee}' AS fee
                  FROM offerings
                 WHERE cluster_id = @cluster_id AND namespace = s.offering_namespace AND name = s.offering_name
                   AND uid = coalesce(s.offering_uid, uid)
                 ORDER BY id DESC
                 LIMIT 1) AS o ON o.fee IS NOT NULL
  LEFT JOIN subscription_watermarks AS w ON w.cluster_id = @cluster_id AND w.subscription_uid = s.uid
  LEFT JOIN LATERAL (SELECT window_start, finalized, currency, quantity
                       FROM subscription_charges
                      WHERE cluster_id = @cluster_id AND subscription_uid = s.uid AND charge_source = 'subscription'
                        AND window_start >= coalesce(w.finalized_through, s.activated_at - interval '1 hour')
                      ORDER BY window_start DESC
                      LIMIT 1) AS latest ON true
 WHERE s.activated_at < @to
