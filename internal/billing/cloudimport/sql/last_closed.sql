(SELECT coalesce(max(period), '-infinity') FROM billing_periods WHERE cluster_id = @cluster_id)
