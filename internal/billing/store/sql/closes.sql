SELECT period, issuer, coalesce(assumed_currency, '') AS assumed_currency, statement_count AS statements, format_version,
       coalesce(issuer_details, '{}') AS issuer_details, coalesce(number_prefix, '') AS number_prefix
  FROM billing_periods
 WHERE cluster_id = @cluster_id
 ORDER BY period
