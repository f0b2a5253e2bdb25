COPY custom_usage (hour, cluster_id, meter, namespace, controller_kind, controller, pod, class, total, minutes, carried)
FROM STDIN (FORMAT binary);
