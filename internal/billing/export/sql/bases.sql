-- The meters that are not charged by usage. An Offering's spec is immutable, so all of its versions agree.
SELECT DISTINCT o.uid::text AS offering_uid, meter ->> 'name' AS meter, meter ->> 'basis' AS basis
  FROM offerings AS o
 CROSS JOIN jsonb_path_query(o.spec, '$.pricing.resourcePricing[*] ? (@.basis != "Usage")') AS meter
 WHERE o.cluster_id = $1
