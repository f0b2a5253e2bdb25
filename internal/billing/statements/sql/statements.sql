SELECT s.serial, s.number, s.period, p.closed_at, p.issuer, s.namespace,
       coalesce(s.namespace_uid::text, '') AS namespace_uid, s.currency, s.exact_micros AS exact, s.total_micros AS rounded,
       s.minor_digits AS digits, coalesce(s.account, '') AS account_name, coalesce(s.account_uid::text, '') AS account_uid, s.bill_to,
       coalesce(p.issuer_details, '{}') AS issuer_details, coalesce(s.details, '{}') AS details,
       p.format_version >= @detailed_format AS detailed
  FROM statements AS s
  JOIN billing_periods AS p USING (cluster_id, period)
 WHERE s.cluster_id = @cluster_id
   AND (@namespaces::text[] IS NULL OR s.account IS NULL AND s.namespace = ANY (@namespaces))
   AND (@account_uid::uuid IS NULL OR s.account_uid = @account_uid)
   -- The lines decide: a statement's own namespace uid is absent or outdated after an upgrade or a restore.
   AND (@owned::uuid[] IS NULL
        OR NOT EXISTS (SELECT FROM statement_lines AS l
                        WHERE l.cluster_id = s.cluster_id AND l.serial = s.serial AND l.subscription_uid <> ALL (@owned)))
   AND (@number = '' OR s.number = @number)
   AND (@all_months OR s.period = @period)
 ORDER BY s.serial
