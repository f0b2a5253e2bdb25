-- The active period of each staged Subscription, in Unix seconds to match the arithmetic in usage.sql, and the
-- bases of its Offering. An empty basis is the usage.
CREATE TEMPORARY TABLE usage_periods (
    subscription      INTEGER NOT NULL,
    version_id        BIGINT NOT NULL,
    payer             INTEGER NOT NULL,
    active_from       BIGINT NOT NULL,
    active_to         BIGINT NOT NULL,
    first_window      TIMESTAMPTZ NOT NULL,
    end_window        TIMESTAMPTZ NOT NULL,
    "cpuHour_basis"   TEXT NOT NULL,
    "gpuHour_basis"   TEXT NOT NULL,
    "ramGbHour_basis" TEXT NOT NULL
);
