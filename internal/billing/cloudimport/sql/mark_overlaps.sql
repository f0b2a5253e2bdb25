UPDATE cloud_export_costs AS c
   SET overlap = m.overlap
  FROM jsonb_to_recordset(@marks::jsonb)
       AS m(export timestamptz, first_day timestamptz, end_day timestamptz, namespace text, service text, currency text, excluded boolean, overlap text)
 WHERE c.cluster_id = @cluster_id AND c.source = @source AND c.period = @period
   AND (c.export_period, c.first_day, c.end_day, c.namespace, c.service, c.currency::text, c.excluded)
       = (m.export, m.first_day, m.end_day, m.namespace, m.service, m.currency, m.excluded)
