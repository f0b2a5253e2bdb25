SELECT namespace, controller_kind, controller, pod, class, total, carried, minutes
  FROM custom_usage
 WHERE cluster_id = @cluster_id AND meter = @meter AND hour = @hour AND (@namespaces::text[] IS NULL OR namespace = ANY (@namespaces::text[]))
 ORDER BY namespace, controller_kind, controller, pod, class;
