-- The Subscriptions that a batch recomputes, each from its first_window.
CREATE TEMPORARY TABLE IF NOT EXISTS staged_windows (
    subscription_uid   UUID NOT NULL,
    first_window       TIMESTAMPTZ NOT NULL,
    finalized_through  TIMESTAMPTZ
) ON COMMIT DELETE ROWS;
