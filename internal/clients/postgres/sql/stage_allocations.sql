-- Holds one hour for comparison with the stored rows. The primary key allows index lookups in either join direction,
-- however the planner estimates a table without statistics.
-- The columns are listed because an administrator may have added others to provider_allocations.
CREATE TEMPORARY TABLE IF NOT EXISTS staged_allocations (
    hour                    TIMESTAMPTZ NOT NULL,
    alloc_start             TIMESTAMPTZ NOT NULL,
    alloc_end               TIMESTAMPTZ NOT NULL,
    collected_at            TIMESTAMPTZ NOT NULL,
    pricebook_id            BIGINT,
    is_finalized            BOOLEAN NOT NULL,
    cluster_id              TEXT COLLATE "C" NOT NULL,
    aggregation             TEXT COLLATE "C" NOT NULL,
    namespace               TEXT COLLATE "C" NOT NULL,
    name                    TEXT COLLATE "C" NOT NULL,
    pod                     TEXT COLLATE "C" NOT NULL,
    container               TEXT COLLATE "C" NOT NULL,
    controller              TEXT COLLATE "C" NOT NULL,
    controller_kind         TEXT COLLATE "C" NOT NULL,
    currency                CHAR(3),
    minutes                 NUMERIC,
    cpu_core_usage_avg      NUMERIC NOT NULL,
    ram_bytes_usage_avg     NUMERIC NOT NULL,
    gpu_count               NUMERIC NOT NULL,
    gpu_usage_avg           NUMERIC NOT NULL,
    pv_byte_hours           NUMERIC NOT NULL,
    network_transfer_bytes  NUMERIC NOT NULL,
    network_receive_bytes   NUMERIC NOT NULL,
    PRIMARY KEY (namespace, name)
) ON COMMIT DROP;
