-- The Subscriptions that can still be charged, with their fee, budget and progress.
SELECT s.id, s.activated_at, s.deactivated_at, w.finalized_through + '1 hour' AS final_end,
       -- A provisional row is that of the hour in progress, whose fee is still zero, unless it has ticks.
       latest.window_start + CASE WHEN latest.finalized OR latest.quantity > 0 THEN interval '1 hour' ELSE '0' END AS charged_end,
       -- A final row after the watermark is a closing fee, after which nothing is due.
       CASE WHEN (latest.finalized AND latest.window_start > w.finalized_through) IS NOT TRUE THEN o.fee END AS fee,
       coalesce(o.fee ->> 'currency', latest.currency,
                (SELECT b.currency
                   FROM current_pricebooks AS c
                   JOIN pricebooks AS b ON b.cluster_id = c.cluster_id AND b.id = c.pricebook_id
                  WHERE c.cluster_id = @cluster_id AND latest.window_start IS NULL
                  ORDER BY c.since DESC, b.id DESC
                  LIMIT 1), 'XXX') AS fee_currency,
       s.spec -> 'budget' AS budget, o.shares_idle IS TRUE AS shares_idle
  FROM (SELECT max(id) AS id
          FROM subscriptions
         WHERE cluster_id = @cluster_id AND (@uids::uuid[] IS NULL OR uid = ANY (@uids))
         GROUP BY uid) AS newest
  JOIN subscriptions AS s ON s.cluster_id = @cluster_id AND s.id = newest.id
  LEFT JOIN subscription_watermarks AS w ON w.cluster_id = @cluster_id AND w.subscription_uid = s.uid
  LEFT JOIN LATERAL (SELECT spec #> '{pricing,subscriptionFee}' AS fee, spec #> '{pricing,shareIdle}' = 'true' AS shares_idle
                       FROM offerings
                      WHERE cluster_id = @cluster_id AND namespace = s.offering_namespace AND name = s.offering_name
                        AND uid = coalesce(s.offering_uid, uid)
                      ORDER BY id DESC
                      LIMIT 1) AS o ON true
  -- A fee has a row in every hour, with the currency that the last charge run gave it.
  LEFT JOIN LATERAL (SELECT window_start, finalized, currency, quantity
                       FROM subscription_charges
                      WHERE o.fee IS NOT NULL AND cluster_id = @cluster_id AND subscription_uid = s.uid AND charge_source = 'subscription'
                        AND window_start >= coalesce(w.finalized_through, s.activated_at - interval '1 hour')
                      ORDER BY window_start DESC
                      LIMIT 1) AS latest ON true
 WHERE (s.activated_at IS NOT NULL OR s.uid = ANY (@starting::text[]::uuid[])) AND s.deleted_at IS NULL
 ORDER BY s.namespace, s.name, s.uid
