SELECT serial, number, namespace, coalesce(namespace_uid::text, '') AS namespace_uid, currency
  FROM statements
 WHERE cluster_id = @cluster_id AND period = @from AND (@namespaces::text[] IS NULL OR namespace = ANY (@namespaces))
