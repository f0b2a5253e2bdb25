SELECT serial, line AS position, name, subscription_uid::text AS uid, to_char(period, 'YYYY-MM') AS period, kind,
       coalesce(meter, '') AS meter, coalesce(adjustment_id, '') AS adjustment_id, offering, subscription_version_id AS version_id,
       exact_micros AS exact, amount_micros AS rounded
  FROM statement_lines
 WHERE cluster_id = @cluster_id AND serial = ANY (@serials)
 ORDER BY serial, line
