SELECT meter, hour, namespace, all_namespaces, class, cause, held, at_stake, unknown_minutes, detail
  FROM custom_doubts
 WHERE cluster_id = @cluster_id
