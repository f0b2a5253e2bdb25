-- The idle shares that the close of a month booked for one Subscription, with their inputs.
SELECT a.meter, a.currency, a.amount_micros AS amount, a.subscription_uid::text AS uid, own.quantity AS units, true AS sharing,
       a.meter AS "pool.meter", a.currency AS "pool.currency", p.idle_micros AS "pool.idle", p.measured AS "pool.measured",
       p.billed AS "pool.billed"
  FROM adjustments AS a
  JOIN idle_pools AS p USING (cluster_id, period, meter, currency)
  JOIN billing_cutoffs AS b USING (cluster_id, period, subscription_uid)
 CROSS JOIN LATERAL (SELECT sum(quantity) AS quantity
                       FROM subscription_charges
                      WHERE cluster_id = a.cluster_id AND subscription_uid = a.subscription_uid AND charge_source = a.meter
                        AND window_start >= @from AND window_start <= b.last_hour) AS own
 WHERE a.cluster_id = @cluster_id AND a.id = @id AND a.subscription_uid = @uid
 ORDER BY 1, 2;
