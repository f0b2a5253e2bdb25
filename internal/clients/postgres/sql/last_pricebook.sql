SELECT coalesce(c.schedule, jsonb_build_array(jsonb_build_object('id', b.id, 'currency', b.currency))) AS schedule
  FROM current_pricebooks AS c
  JOIN pricebooks AS b ON b.cluster_id = c.cluster_id AND b.id = c.pricebook_id
 WHERE c.cluster_id = @cluster_id
   AND c.uid = @uid;
