-- Collects a transaction's deltas for update_daily_rollup.sql.
-- The columns are listed because an administrator may have added others to allocation_days.
CREATE TEMPORARY TABLE IF NOT EXISTS day_deltas (
    day               DATE NOT NULL,
    row_count         BIGINT NOT NULL,
    cluster_id        TEXT COLLATE "C" NOT NULL,
    aggregation       TEXT COLLATE "C" NOT NULL,
    namespace         TEXT COLLATE "C" NOT NULL,
    controller_kind   TEXT COLLATE "C" NOT NULL,
    controller        TEXT COLLATE "C" NOT NULL,
    cpu_core_seconds  NUMERIC NOT NULL,
    gpu_seconds       NUMERIC NOT NULL,
    ram_byte_seconds  NUMERIC NOT NULL,
    pv_byte_hours     NUMERIC NOT NULL,
    network_bytes     NUMERIC NOT NULL
) ON COMMIT DROP;
