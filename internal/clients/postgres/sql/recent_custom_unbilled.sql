SELECT meter, reason, sum(quantity) AS quantity
  FROM custom_unbilled
 WHERE cluster_id = @cluster_id AND counted_at > @since
 GROUP BY meter, reason;
