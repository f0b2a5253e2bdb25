SELECT d.period, d.channel, d.number, d.destination, d.state, d.attempts, d.resends,
       d.failures, d.unconfirmed, d.attempted_at, d.delivered_at, d.error,
       coalesce(s.account, '') AS account, coalesce(s.account_uid::text, '') AS account_uid,
       coalesce(s.namespace, '') AS namespace, coalesce(s.namespace_uid::text, '') AS namespace_uid
  FROM deliveries AS d
  LEFT JOIN statements AS s ON s.cluster_id = d.cluster_id AND s.number = d.number
