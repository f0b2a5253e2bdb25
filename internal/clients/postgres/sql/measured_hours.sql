SELECT h.hour, h.state, coalesce(h.doubt, '') AS doubt, coalesce(h.pricebook_id, 0) AS book_id, h.meter_version_id AS version_id, h.updated_at,
       h.attempts > 0 AND (used.spec -> 'unit', used.spec -> 'prometheus') IS NOT DISTINCT FROM (latest.spec -> 'unit', latest.spec -> 'prometheus')
           AS same_source,
       (used.spec -> 'unit', used.spec #> '{prometheus,type}', used.spec #> '{prometheus,divisor}', used.spec #> '{prometheus,namespaceLabel}')
           IS NOT DISTINCT FROM
           (latest.spec -> 'unit', latest.spec #> '{prometheus,type}', latest.spec #> '{prometheus,divisor}', latest.spec #> '{prometheus,namespaceLabel}')
           AS revisable,
       h.row_count AS rows, h.sample_count AS samples, h.digest, h.final_samples, h.uncounted, coalesce(h.last_error, '') AS last_error
  FROM custom_meter_hours AS h
  JOIN custom_meters AS used ON used.cluster_id = h.cluster_id AND used.id = h.meter_version_id
  JOIN custom_meters AS latest ON latest.cluster_id = h.cluster_id AND latest.id = @version_id
 WHERE h.cluster_id = @cluster_id AND h.meter = @meter AND h.hour >= @first_hour
 ORDER BY h.hour;
