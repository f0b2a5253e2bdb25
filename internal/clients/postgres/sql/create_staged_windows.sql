-- The Subscriptions that a batch recomputes, each from its first_window. finops_refuse_collector_without_holds
-- recognizes an older release by the last column, which holds no value.
CREATE TEMPORARY TABLE IF NOT EXISTS staged_windows (
    subscription_uid   UUID NOT NULL,
    first_window       TIMESTAMPTZ NOT NULL,
    finalized_through  TIMESTAMPTZ,
    respects_holds     BOOLEAN
) ON COMMIT DELETE ROWS;
