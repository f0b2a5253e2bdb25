UPDATE idle_hours AS i
   SET amount_micros = c.amount, currency = @currency, rate_micros = c.rate, own_prices = @own_prices, last_error = NULL, updated_at = @at
  FROM unnest(@meters::text[], @amounts::bigint[], @rates::bigint[]) AS c (meter, amount, rate)
 WHERE i.cluster_id = @cluster_id AND i.hour = @hour AND i.meter = c.meter AND i.amount_micros IS NULL;
