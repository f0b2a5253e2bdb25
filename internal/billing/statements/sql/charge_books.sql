-- The PriceBook of each of the given charges.
SELECT r.uid::text, r.source, r.hour, c.pricebook_id AS book_id
  FROM unnest(@uids::text[]::uuid[], @sources::text[], @hours::timestamptz[]) AS r (uid, source, hour)
 CROSS JOIN LATERAL (SELECT pricebook_id
                       FROM subscription_charges
                      WHERE cluster_id = @cluster_id AND subscription_uid = r.uid AND window_start = r.hour AND charge_source = r.source
                      LIMIT 1) AS c
 WHERE c.pricebook_id IS NOT NULL
