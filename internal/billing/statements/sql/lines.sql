SELECT serial, line AS position, name, coalesce(subscription_uid::text, '') AS uid, period, kind,
       coalesce(split_part(meter, '/', 1), '') AS meter, coalesce(substring(meter FROM '/(.*)'), '') AS class,
       coalesce(adjustment_id, '') AS adjustment_id, offering, coalesce(subscription_version_id, 0) AS version_id,
       exact_micros AS exact, amount_micros AS rounded, coalesce(namespace, '') AS line_namespace, coalesce(term_id, '') AS term_id,
       service_from AS "price.from", service_to AS "price.to", quantity AS "price.quantity", unit_price,
       unit_price IS NOT NULL AS has_price, details
  FROM statement_lines
 WHERE cluster_id = @cluster_id AND serial = ANY (@serials)
 ORDER BY serial, line
