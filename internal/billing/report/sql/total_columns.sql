SELECT min(subscription_version_id) AS version_id, currency, finalized AS final,
       CASE WHEN @by_meter::boolean THEN charge_source ELSE '' END AS meter, sum(amount_micros)::bigint AS amount
