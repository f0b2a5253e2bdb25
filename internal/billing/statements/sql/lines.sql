SELECT serial, line, name, subscription_uid::text, to_char(period, 'YYYY-MM'), kind, coalesce(meter, ''), coalesce(adjustment_id, ''),
       offering, subscription_version_id, exact_micros, amount_micros
  FROM statement_lines
 WHERE cluster_id = @cluster_id AND serial = ANY (@serials)
 ORDER BY serial, line
