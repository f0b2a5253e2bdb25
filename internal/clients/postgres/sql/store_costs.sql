-- Unchanged rows are filtered out before the INSERT, because ON CONFLICT locks even rows it does not update.
INSERT INTO allocation_costs (cluster_id, hour, aggregation, kind, whole, own_prices, currency, namespaces, amounts_micros)
SELECT @cluster_id::text, @hour::timestamptz, @aggregation::text, c.kind, @whole::boolean, @own_prices::boolean, @currency::text, c.namespaces, c.amounts
  FROM jsonb_to_recordset(@costs::jsonb) AS c (kind text, namespaces text[], amounts bigint[])
 WHERE NOT EXISTS (
       SELECT
         FROM allocation_costs AS old
        WHERE old.cluster_id = @cluster_id::text AND old.hour = @hour::timestamptz AND old.aggregation = @aggregation::text AND old.kind = c.kind
          AND (old.whole, old.own_prices, old.currency::text, old.namespaces, old.amounts_micros)
              = (@whole::boolean, @own_prices::boolean, @currency::text, c.namespaces, c.amounts))
    ON CONFLICT (cluster_id, hour, aggregation, kind) DO UPDATE
   SET whole = excluded.whole, own_prices = excluded.own_prices, currency = excluded.currency,
       namespaces = excluded.namespaces, amounts_micros = excluded.amounts_micros
