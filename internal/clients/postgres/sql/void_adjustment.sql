-- Whether adjustment a concerns a month before its Subscription's activation, and was taken back before a close billed it.
-- That is a mistyped month, which needs no statement. Earlier releases issued one, and its lines still count.
(a.period < date_trunc('month', coalesce((SELECT min(s.activated_at) FROM subscriptions AS s
                                           WHERE s.cluster_id = a.cluster_id AND s.uid = a.subscription_uid), a.period))
 AND (SELECT sum(b.amount_micros) = 0 FROM adjustments AS b
       WHERE (b.cluster_id, b.billing_period, b.subscription_uid, b.period, b.currency)
           = (a.cluster_id, a.billing_period, a.subscription_uid, a.period, a.currency))
 AND NOT EXISTS (SELECT FROM statement_lines AS l WHERE l.cluster_id = a.cluster_id AND l.adjustment_id = a.id))
