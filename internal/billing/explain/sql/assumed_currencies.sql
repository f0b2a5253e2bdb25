SELECT json_object_agg(extract(epoch FROM c.window_start)::bigint, ({{assumed_currency}}))
  FROM subscription_charges AS c
 WHERE c.cluster_id = @cluster_id AND c.subscription_uid = @uid AND c.window_start >= @from AND c.window_start < @to AND c.currency IS NULL
