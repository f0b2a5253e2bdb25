-- Whether adjustment a, billed from @from to @to, concerns a month before its Subscription's activation, and was taken back
-- before a close billed it. That is a mistyped month, which needs no statement. Earlier releases issued one, and its lines
-- still count. The subquery is uncorrelated and its parts are materialized, so that a hub reads each table once.
((a.id, a.item) IN (
    WITH balanced AS MATERIALIZED (
        SELECT id, item, subscription_uid AS uid, period
          FROM (SELECT id, item, subscription_uid, period,
                       sum(amount_micros) OVER (PARTITION BY billing_period, subscription_uid, period, currency) AS balance
                  FROM adjustments
                 WHERE cluster_id = @cluster_id AND billing_period BETWEEN @from AND @to) AS booked
         WHERE balance = 0
    ), activations AS MATERIALIZED (
        SELECT uid, min(activated_at) AS activated_at FROM subscriptions WHERE cluster_id = @cluster_id GROUP BY uid
    ), early AS MATERIALIZED (
        SELECT id, item FROM balanced JOIN activations USING (uid) WHERE period < date_trunc('month', activated_at)
    )
    SELECT id, item
      FROM early
     WHERE id NOT IN (SELECT adjustment_id FROM statement_lines WHERE cluster_id = @cluster_id AND adjustment_id IS NOT NULL)))
