UPDATE provider_allocations AS a
   SET pricebook_id = s.id, currency = s.currency
  FROM current_pricebooks AS c
 CROSS JOIN finops_schedule(c.schedule) AS s
  JOIN pricebooks AS b ON b.cluster_id = c.cluster_id AND b.uid = c.uid AND b.id <> s.id
 WHERE c.cluster_id = @cluster_id
   AND c.schedule IS NOT NULL
   AND a.cluster_id = @cluster_id
   AND NOT a.is_finalized
   AND a.pricebook_id = b.id
   AND s.span @> a.hour;
