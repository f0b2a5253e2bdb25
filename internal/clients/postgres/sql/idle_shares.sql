-- The idle shares that are booked for one Subscription and month, with the totals of the month's close.
SELECT meter, currency, a.amount, own.quantity AS units, meter AS "pool.meter", currency AS "pool.currency",
       coalesce(p.idle_micros, 0) AS "pool.idle", p.measured AS "pool.measured", p.billed AS "pool.billed"
  FROM (SELECT cluster_id, period, meter, currency, sum(amount_micros)::bigint AS amount
          FROM adjustments
         WHERE cluster_id = @cluster_id AND kind = 'idle' AND period = @from AND subscription_uid = @uid
         GROUP BY 1, 2, 3, 4) AS a
  LEFT JOIN idle_pools AS p USING (cluster_id, period, meter, currency)
 CROSS JOIN LATERAL (SELECT sum(quantity) AS quantity
                       FROM subscription_charges
                      WHERE cluster_id = a.cluster_id AND subscription_uid = @uid AND charge_source = a.meter
                        AND window_start >= @from AND window_start < @to
                        AND window_start <= (SELECT max(last_hour)
                                               FROM billing_cutoffs
                                              WHERE cluster_id = a.cluster_id AND subscription_uid = @uid)) AS own
 WHERE a.amount <> 0
 ORDER BY 1, 2;
