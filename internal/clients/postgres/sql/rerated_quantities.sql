SELECT subscription_uid::text AS uid, subscription_version_id AS version_id, offering_version_id, hour AS start, meter,
       coalesce(pricebook_id, 0) AS book_id, trunc(quantity * 1e12) AS quantity, trunc(billed * 1e12) AS billed,
       trunc(unbilled * 1e12) AS unbilled
  FROM rerated_quantities
 WHERE cluster_id = @cluster_id AND rerating_id = @id;
