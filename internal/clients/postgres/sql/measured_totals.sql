SELECT namespace, controller_kind, controller, pod, class, (total - coalesce(carried, 0))::text AS total
  FROM custom_usage
 WHERE cluster_id = @cluster_id AND meter = @meter AND hour = @hour;
