COPY day_deltas (
    cluster_id, aggregation, day, namespace, controller_kind, controller, row_count,
    cpu_core_seconds, gpu_seconds, ram_byte_seconds, pv_byte_hours, network_bytes)
FROM STDIN (FORMAT binary)
