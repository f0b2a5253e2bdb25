-- The usage charges c of a sample.
 WHERE c.cluster_id = @cluster_id AND c.subscription_uid = sample.uid AND c.window_start >= sample.first AND c.window_start < sample.until
   AND c.charge_source <> 'subscription'
