SELECT w.reason, w.subject, w.message
  FROM billing_periods, jsonb_to_recordset(waived) AS w (reason TEXT, subject TEXT, message TEXT)
 WHERE cluster_id = @cluster_id AND period = @period
