-- Where the CostJob of type MonthClose starts, and how far it has queued deliveries.
CREATE TABLE month_close_progress (
    first_month   TIMESTAMPTZ NOT NULL, -- The earliest month that it closes and delivers.
    queued_until  TIMESTAMPTZ NOT NULL, -- Earlier months are queued or were skipped.
    replaced      BOOLEAN NOT NULL DEFAULT false, -- Another CostJob ran before this one.
    costjob_uid   TEXT NOT NULL,
    cluster_id    TEXT COLLATE "C" NOT NULL,

    CONSTRAINT month_close_progress_pkey PRIMARY KEY (cluster_id),
    CONSTRAINT cluster_is_named CHECK (cluster_id <> '')
);

-- One statement or export for one destination.
CREATE TABLE deliveries (
    period        TIMESTAMPTZ NOT NULL,
    attempted_at  TIMESTAMPTZ,
    delivered_at  TIMESTAMPTZ, -- Of the last success.
    attempts      INTEGER NOT NULL DEFAULT 0,
    resends       INTEGER NOT NULL DEFAULT 0, -- Each gets another Message-ID.
    failures      INTEGER NOT NULL DEFAULT 0, -- Mails that the server did not accept, since the last resend. They delay the retry.
    unconfirmed   INTEGER NOT NULL DEFAULT 0, -- Mails that may have arrived without a record, since the last resend.
    cluster_id    TEXT COLLATE "C" NOT NULL,
    channel       TEXT COLLATE "C" NOT NULL,
    number        TEXT COLLATE "C" NOT NULL, -- Of the statement; empty for the month's export.
    destination   TEXT COLLATE "C" NOT NULL DEFAULT '', -- A mail address or an s3:// URL; empty while there is none.
    state         TEXT COLLATE "C" NOT NULL DEFAULT 'pending',
    error         TEXT NOT NULL DEFAULT '',

    CONSTRAINT deliveries_pkey PRIMARY KEY (cluster_id, period, channel, number, destination),
    CONSTRAINT delivery_names_its_close FOREIGN KEY (cluster_id, period) REFERENCES billing_periods (cluster_id, period),
    CONSTRAINT channel_is_known CHECK (channel IN ('mail', 's3')),
    CONSTRAINT delivery_state_is_known CHECK (state IN ('pending', 'failed', 'delivered', 'canceled', 'superseded')),
    CONSTRAINT export_is_not_mailed CHECK (number <> '' OR channel = 's3'),
    CONSTRAINT delivered_has_evidence CHECK (state <> 'delivered' OR delivered_at IS NOT NULL AND destination <> '')
);
